/// <reference types="vite/client" />
import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import { withOfflineSwitch } from '../seats/offline-switch.ts';
import { App } from './app.tsx';
import './poker.css';

/**
 * Renders the app. A browser is one player, unless `?player=` makes this tab another. That player has a
 * separate saved copy, which the same URL finds again.
 */
export function mount(element: Element, room: { cluster: string; signaling: string }): void {
  const url = new URL(location.href);
  const user = url.searchParams.get('player');
  const isClosed = url.searchParams.has('closed');
  url.searchParams.delete('closed');
  createRoot(element).render(
    <StrictMode>
      {isClosed ? (
        <p className="card notice">
          This host has closed, and the room continues without it.
          <a className="button primary" href={url.href}>
            Rejoin
          </a>
        </p>
      ) : (
        <App {...room} {...(user && { user })} wrapTransport={withOfflineSwitch} />
      )}
    </StrictMode>,
  );
}
