import type { FailureCode } from '@doyen/core';
import { isLocalNetwork } from '@doyen/core/internal/network';
import type { SignalingClient } from '@doyen/signaling/internal';
import type { Faults } from './faults.ts';
import type { CheckedOptions } from './options.ts';

export type OnSetupError = (code: FailureCode, message: string) => void;

/**
 * Reports a signaling server that lacks what this node relies on (W15a, W19f).
 *
 * @param fail - Fails the node, if the first attempt reveals the error. After that attempt, the
 * node may be at work offline, and must not be closed just because the network has returned.
 */
export function watchSetup(
  client: SignalingClient,
  options: CheckedOptions,
  faults: Faults,
  fail: OnSetupError | undefined,
): void {
  let isFirstAttempt = true;

  client.addEventListener('statechange', () => {
    const { state, reason } = client;
    if (state === 'connecting') return;
    const onError = isFirstAttempt ? fail : undefined;
    isFirstAttempt = false;

    if (reason === 'no authorize') {
      faults.report('signaling-refused', UNCHECKED, { kind: reason });
      onError?.('access-denied', UNCHECKED);
    } else if (state === 'ready' && lacksIceServers(client, options)) {
      faults.report('ice-servers-failed', NO_ICE_SERVERS, { kind: 'unset' });
      onError?.('ice-servers-failed', NO_ICE_SERVERS);
    }
  });
}

/** Without STUN or TURN, members on different networks never meet, and each elects itself. */
function lacksIceServers(client: SignalingClient, options: CheckedOptions): boolean {
  const isChosen = options.iceServers || client.iceServers || client.hasIceFailed;
  // With `'relay'`, `IceSource` has a more specific message.
  return !isChosen && options.iceTransportPolicy !== 'relay' && !isLocalNetwork(options.signaling);
}

const UNCHECKED =
  "This member has a token and secret: 'none', but its signaling server has no authorize, so nobody checks the token and anyone could join. Give the server an authorize, as in the deployment guide. If the cluster is public, remove token.";
const NO_ICE_SERVERS =
  'Neither this member nor its signaling server names a STUN or TURN server, so members on other networks cannot connect. Give the server --stun or --turn (iceServers or turn in code), or pass iceServers here. For none, pass --stun none or iceServers: [].';
