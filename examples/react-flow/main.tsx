/// <reference types="vite/client" />
import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import { player } from '../poker/player.ts';
import { withOfflineSwitch } from '../seats/offline-switch.ts';
import { App, type AppProps } from './app.tsx';
import { loadName, saveName } from './saved-name.ts';
import '@xyflow/react/style.css';
import './board.css';

/** Renders the app. If its room fails, React empties `element`, and `onFailure` can fill it. */
export function mount(
  element: Element,
  props: AppProps,
  onFailure: (error: unknown) => void,
): void {
  saveName(loadName() ?? props.name);
  const onUncaughtError = (error: unknown) => {
    reportError(error);
    onFailure(error);
  };
  createRoot(element, { onUncaughtError }).render(
    <StrictMode>
      <App {...props} {...(player && { user: player })} wrapTransport={withOfflineSwitch} />
    </StrictMode>,
  );
}
