/// <reference types="vite/client" />
import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import { UnlessClosed } from '../poker/controls.tsx';
import { withOfflineSwitch } from '../seats/offline-switch.ts';
import { App, type AppProps } from './app.tsx';
import { loadName, saveName } from './saved-name.ts';
import '@xyflow/react/style.css';
import './board.css';

/** Renders the app. With `?player=`, this tab has its own saved copy, like another device. */
export function mount(element: Element, props: AppProps): void {
  const user = new URLSearchParams(location.search).get('player');
  const name = loadName() ?? props.name;
  saveName(name);
  const onUncaughtError = (error: unknown) => {
    reportError(error);
    element.textContent = String(error);
  };
  createRoot(element, { onUncaughtError }).render(
    <StrictMode>
      <UnlessClosed>
        <App {...props} {...(user && { user })} name={name} wrapTransport={withOfflineSwitch} />
      </UnlessClosed>
    </StrictMode>,
  );
}
