import { useLeader, useNode, useService } from '@doyen/react';
import {
  createElement,
  Fragment,
  type ReactElement,
  StrictMode,
  useState,
  useSyncExternalStore,
} from 'react';
import { state } from '../../../../core/src/features/service/state.ts';

/** Tests choose the cluster through the URL fragment. */
const cluster = decodeURIComponent(globalThis.location?.hash.slice(1) ?? '') || 'react';

/** A click counter that the leader keeps for all tabs. */
function Counter(): ReactElement {
  const node = useNode(cluster);
  const leader = useLeader(node);
  const shared = node && state(node, 'count', 0);
  const count = useSyncExternalStore(
    shared?.subscribe ?? (() => () => undefined),
    () => shared?.value ?? 0,
    () => 0,
  );
  const counter = useService(node, 'counter', (term) => ({
    add: () => shared?.set(term, shared.value + 1),
  }));
  const role = leader ? (leader.link === 'self' ? 'leads' : 'follows') : 'waits';
  return createElement(
    'button',
    { type: 'button', onClick: () => counter?.add() },
    `${role}: ${count}`,
  );
}

/** Two components that share a node and can be unmounted together. */
export function App(): ReactElement {
  const [isShown, setShown] = useState(true);
  return createElement(
    StrictMode,
    null,
    createElement('input', {
      type: 'checkbox',
      checked: isShown,
      onChange: () => setShown(!isShown),
    }),
    isShown && createElement(Fragment, null, createElement(Counter), createElement(Counter)),
  );
}
