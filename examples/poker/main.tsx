/// <reference types="vite/client" />
import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import { withOfflineSwitch } from '../seats/offline-switch.ts';
import { App } from './app.tsx';
import { UnlessClosed } from './controls.tsx';
import './poker.css';

/**
 * Renders the app. A browser is one player, unless `?player=` makes this tab another. That player
 * has a separate saved copy, which the same URL finds again.
 */
export function mount(
  element: Element,
  room: { cluster: string; secret: string; signaling: string },
  onUncaughtError: (error: unknown) => void,
): void {
  const user = new URLSearchParams(location.search).get('player');
  createRoot(element, { onUncaughtError }).render(
    <StrictMode>
      <UnlessClosed>
        <App {...room} {...(user && { user })} wrapTransport={withOfflineSwitch} />
      </UnlessClosed>
    </StrictMode>,
  );
}
