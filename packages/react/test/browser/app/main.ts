import type { DoyenError } from '@doyen/core';
import { Component, createElement, type PropsWithChildren } from 'react';
import { hydrateRoot } from 'react-dom/client';
import { App } from './app.ts';

class ErrorBoundary extends Component<PropsWithChildren> {
  override state: { error?: DoyenError } = {};

  static getDerivedStateFromError(error: DoyenError) {
    return { error };
  }

  override render() {
    const { error } = this.state;
    return error ? createElement('p', { role: 'alert' }, error.code) : this.props.children;
  }
}

hydrateRoot(
  document.querySelector('main') as HTMLElement,
  createElement(ErrorBoundary, null, createElement(App)),
);
