/// <reference types="vite/client" />
import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import { withOfflineSwitch } from '../seats/offline-switch.ts';
import { App } from './app.tsx';
import { UnlessClosed } from './controls.tsx';
import { player } from './player.ts';
import './poker.css';

/**
 * Renders the app. A browser is one player, unless `?player=` makes this tab another. That player
 * has a separate saved copy, which the same URL finds again.
 */
export function mount(
  element: Element,
  room: { cluster: string; secret: string; signaling: string; invitation?: string },
  onUncaughtError: (error: unknown) => void,
): void {
  createRoot(element, { onUncaughtError }).render(
    <StrictMode>
      <UnlessClosed>
        <App {...room} {...(player && { user: player })} wrapTransport={withOfflineSwitch} />
      </UnlessClosed>
    </StrictMode>,
  );
}
