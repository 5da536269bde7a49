/// <reference types="vite/client" />
import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import { player } from '../poker/player.ts';
import { withOfflineSwitch } from '../seats/offline-switch.ts';
import { App, type AppProps } from './app.tsx';
import { loadName, saveName } from './saved-name.ts';
import '@xyflow/react/style.css';
import './board.css';

/** Renders the app. */
export function mount(element: Element, props: AppProps): void {
  saveName(loadName() ?? props.name);
  const onUncaughtError = (error: unknown) => {
    reportError(error);
    element.textContent = 'The board stopped working. Reload the page to open it again.';
  };
  createRoot(element, { onUncaughtError }).render(
    <StrictMode>
      <App {...props} {...(player && { user: player })} wrapTransport={withOfflineSwitch} />
    </StrictMode>,
  );
}
