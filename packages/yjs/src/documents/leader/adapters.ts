// Everything that differs between the providers of Hocuspocus and y-websocket.
import { formatValue, hasMethods } from '@doyen/core/internal';
import * as decoding from 'lib0/decoding';
import * as encoding from 'lib0/encoding';
import { callGuarded } from '../../base/guard-listeners.ts';
import { outdatedHocuspocusError } from '../../base/outdated-hocuspocus.ts';
import type { ServerProvider } from '../types.ts';

export interface Adapter {
  readonly provider: ServerProvider;
  /** Whether the provider opens a socket, instead of using the factory's. */
  readonly hasOwnSocket: boolean;
  /** Whether the server may answer with an empty document while it is still loading. */
  readonly answersEarly: boolean;
  isOpen(): boolean;
  /** Makes the provider wait as long for the next message as if one had just arrived. */
  restartTimeout(): void;
  /** Whether the server has said that it will reject edits. */
  isReadOnly(): boolean;
  /** Makes the server show what it has. */
  requestSync(stateVector: Uint8Array): void;
  destroy(): void;
}

export interface AdapterListener {
  /** Gets a sync message from the server. May throw if that is malformed. */
  onSync(step: number, body: Uint8Array): void;
  /** The socket has closed, and the provider will reconnect. */
  onClose(code: number | undefined, reason?: string): void;
  onFailure(failure: 'denied' | 'closed', reason: string): void;
}

interface HocuspocusProvider extends ServerProvider {
  readonly effectiveName: string;
  readonly authorizedScope?: string;
  readonly manageSocket: boolean;
  readonly configuration: {
    readonly websocketProvider: {
      readonly status: string;
      readonly webSocket: WebSocket | null;
      lastMessageReceived: number;
    };
  };
  send: () => void;
  on(event: 'message', listener: (data: { event: MessageEvent }) => void): void;
  on(event: 'close', listener: (data: { event?: CloseEvent }) => void): void;
  on(event: 'authenticationFailed', listener: (data: { reason: string }) => void): void;
  on(event: 'outgoingMessage', listener: () => void): void;
  attach(): void;
  sendToken(): Promise<void>;
  startSync(): void;
  forceSync(): void;
}

interface WebsocketProvider extends ServerProvider {
  readonly ws: WebSocket | null;
  readonly disableBc: boolean;
  wsLastMessageReceived: number;
  on(event: 'status', listener: (data: { status: string }) => void): void;
  on(event: 'connection-close', listener: (event: CloseEvent | null) => void): void;
  connect(): void;
  disconnect(): void;
}

/** @throws TypeError if the provider is not supported. */
export function adapt(provider: ServerProvider, listener: AdapterListener): Adapter {
  // Only since version 4 does a provider have an `effectiveName`.
  const isHocuspocus = hasMethods(provider, 'forceSync');
  if (isHocuspocus && 'effectiveName' in provider) {
    return adaptHocuspocus(provider as HocuspocusProvider, listener);
  }

  const isWebsocket = hasMethods(provider, 'connectBc') && 'ws' in provider;
  const isForYjs14 = isWebsocket && 'unconfirmedUpdates' in provider;
  if (isWebsocket && !isForYjs14 && (provider as WebsocketProvider).disableBc) {
    return adaptWebsocket(provider as WebsocketProvider, listener);
  }

  if (hasMethods(provider, 'destroy')) provider.destroy();
  if (isHocuspocus) throw outdatedHocuspocusError('sharedDocuments()');
  if (isForYjs14) {
    throw new TypeError(
      'sharedDocuments(): this WebsocketProvider is for Yjs 14, but the documents are Yjs 13. Import it from y-websocket instead of @y/websocket.',
    );
  }

  const kind = Object(provider) === provider ? provider.constructor?.name : formatValue(provider);
  throw new TypeError(
    isWebsocket
      ? "sharedDocuments(): pass disableBc: true to the WebsocketProvider. Its channel between tabs would give one user's documents to another."
      : `sharedDocuments(): the factory's function must return a HocuspocusProvider or y-websocket's WebsocketProvider, got ${kind}.`,
  );
}

function adaptHocuspocus(provider: HocuspocusProvider, listener: AdapterListener): Adapter {
  const socket = provider.configuration.websocketProvider;
  const isOpen = (): boolean => socket.webSocket?.readyState === OPEN;
  let hasSent = false;
  let hasServerLeft = false;
  const fail = (failure: 'denied' | 'closed', reason: string): void => {
    hasServerLeft = true;
    listener.onFailure(failure, reason);
  };

  provider.on('message', ({ event }) => read(event, listener, { isAddressed: true }));
  provider.on('authenticationFailed', ({ reason }) => fail('denied', reason));
  provider.on('outgoingMessage', () => {
    hasSent = true;
    // The socket's timeout starts only at its first message, for which it would wait forever.
    if (isOpen()) socket.lastMessageReceived ||= Date.now();
  });
  provider.on('close', ({ event }) => {
    hasSent = false;
    if (event?.reason === 'provider_initiated') {
      // This answers the previous provider's goodbye, which may have swallowed this one's login.
      listener.onClose(undefined);
      void provider.sendToken().then(() => provider.startSync());
    } else if (event?.reason === 'Connection Timeout') {
      // The server closes each document before it drops a silent socket, and has refused nothing.
      listener.onClose(undefined);
    } else if (socket.status === 'connected' && event?.code === NORMAL_CLOSURE) {
      fail('closed', event.reason);
    } else {
      listener.onClose(event?.code, event?.reason);
    }
  });
  hideOwnCursor(provider);
  provider.attach();

  return {
    provider,
    hasOwnSocket: provider.manageSocket,
    answersEarly: false,
    isOpen,
    restartTimeout: () => (socket.lastMessageReceived = Date.now()),
    isReadOnly: () => provider.authorizedScope === 'readonly',
    // The server answers with its own state vector.
    requestSync: () => provider.forceSync(),
    destroy() {
      // A goodbye that has no connection to end is queued, by the server or by the socket. It would
      // then end the next attempt, and the document would never recover.
      if (!hasSent || hasServerLeft || !isOpen()) provider.send = () => undefined;
      callGuarded(() => provider.destroy());
    },
  };
}

function adaptWebsocket(provider: WebsocketProvider, listener: AdapterListener): Adapter {
  provider.on('status', ({ status }) => {
    const socket = provider.ws;
    if (status !== 'connected') return;
    socket?.addEventListener('message', (event) => {
      if (socket === provider.ws) read(event, listener, { isAddressed: false });
    });
  });
  provider.on('connection-close', (event) => listener.onClose(event?.code, event?.reason));
  hideOwnCursor(provider);
  provider.connect();

  return {
    provider,
    hasOwnSocket: true,
    answersEarly: true,
    isOpen: () => provider.ws?.readyState === OPEN,
    restartTimeout: () => (provider.wsLastMessageReceived = Date.now()),
    isReadOnly: () => false,
    requestSync(stateVector) {
      const request = encoding.encode((encoder) => {
        encoding.writeVarUint(encoder, SYNC);
        encoding.writeVarUint(encoder, STEP_1);
        encoding.writeVarUint8Array(encoder, stateVector);
      });
      provider.ws?.send(request);
    },
    destroy() {
      callGuarded(() => provider.destroy());
      // The provider leaves this running, with its timer.
      provider.awareness?.destroy();
      // y-partyserver's provider connects once it has its token, which may be the next user's.
      provider.on('status', ({ status }) => status === 'connecting' && provider.disconnect());
    },
  };
}

/** Nobody looks at the leader's copy, so it must not appear as a person. */
function hideOwnCursor({ awareness }: ServerProvider): void {
  awareness?.setLocalState(null);
}

function read(event: MessageEvent, listener: AdapterListener, frame: { isAddressed: boolean }) {
  try {
    const decoder = decoding.createDecoder(new Uint8Array(event.data));
    if (frame.isAddressed) decoding.readVarString(decoder);
    if (decoding.readVarUint(decoder) !== SYNC) return;
    listener.onSync(decoding.readVarUint(decoder), decoding.readVarUint8Array(decoder));
  } catch {
    // The provider reads the same frame, and reports it if it is malformed.
  }
}

// The messages of y-protocols.
const SYNC = 0;
export const STEP_1 = 0;
export const STEP_2 = 1;

const OPEN = 1;
const NORMAL_CLOSURE = 1000;
