// The buttons that break things. An application needs none of this.

import { useLeader } from '@doyen/react';
import type { DoyenNode } from '@doyen/room';
import { type ReactNode, useEffect, useState } from 'react';
import { network } from '../seats/offline-switch.ts';
import { usePress } from './use-press.ts';

interface ControlsProps {
  node: DoyenNode;
  hint: string;
  /** What to call this member. */
  self?: string;
  /** Closes this member. By default, it leaves the page. */
  onClose?: () => void;
  /** Called when this member goes offline or comes back. */
  onSwitch?: (isOffline: boolean) => void;
}

export function Controls({
  node,
  hint,
  self = 'This tab',
  onClose = close,
  onSwitch,
}: ControlsProps) {
  const host = useLeader(node);
  const press = usePress();
  const [isOffline, setOffline] = useState(network.isOffline);
  useEffect(() => obey(node, onClose), [node, onClose]);
  const toggle = () => {
    network.isOffline = !isOffline;
    setOffline(!isOffline);
    onSwitch?.(!isOffline);
  };
  const closeHost = () => {
    if (host?.id === node.id) onClose();
    else if (host) node.channel('close').send(host.id, new Uint8Array());
  };
  const reloadEveryone = () => {
    node.channel('reload').broadcast(new Uint8Array());
    reload();
  };
  const role = host?.id === node.id ? `${self} is the host` : `${self} is a guest`;
  return (
    <section className="card faults" aria-labelledby="faults-title">
      <h2 id="faults-title">
        Try to break it <span className="quiet">{host ? role : 'Choosing a host…'}</span>
      </h2>
      <p>
        <button
          type="button"
          className="button small danger"
          disabled={isOffline}
          {...press(closeHost)}
          // With `disabled`, the button would lose the focus during the failover that it causes.
          {...(!host && { 'aria-disabled': true })}
        >
          Close the host
        </button>
        <button type="button" className="button small" {...press(toggle)}>
          {isOffline ? 'Go back online' : 'Go offline'}
        </button>
        <button
          type="button"
          className="button small"
          disabled={isOffline}
          {...press(reloadEveryone)}
        >
          Reload everyone
        </button>
      </p>
      <p className="quiet">
        {isOffline ? `${self} is offline. Keep going: its changes merge when it returns.` : hint}
      </p>
    </section>
  );
}

/** Renders its children, or a link to rejoin if this tab was closed as the host. */
export function UnlessClosed({ children }: { children: ReactNode }) {
  const url = new URL(location.href);
  if (!url.searchParams.has('closed')) return children;
  url.searchParams.delete('closed');
  return (
    <p className="card notice">
      This host has closed. Anyone who is still in the room continues without it.
      <a className="button primary" href={url.href}>
        Rejoin
      </a>
    </p>
  );
}

/** Follows other tabs' orders. Returns a function that stops. */
function obey(node: DoyenNode, onClose: () => void): () => void {
  const mounted = new AbortController();
  node.channel('close').addEventListener('message', onClose, { signal: mounted.signal });
  node.channel('reload').addEventListener('message', reload, { signal: mounted.signal });
  return () => mounted.abort();
}

/** A script cannot close a tab that the user opened, so this leaves the page instead. */
function close(): void {
  const url = new URL(location.href);
  url.searchParams.set('closed', '');
  location.assign(url);
}

/** Waits for the order to reach the other tabs. */
function reload(): void {
  setTimeout(() => location.reload(), 200);
}
