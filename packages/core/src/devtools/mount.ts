import { checkOptions, FUNCTION, hasMethods, type Rules } from '../base/validation.ts';
import type { DoyenNode } from '../node/node.ts';
import { sharedNodes } from '../node/shared-nodes.ts';
import { element, setHidden } from './elements.ts';
import { NodeView } from './node-view.ts';
import { STYLE } from './style.ts';

/** Options for `mountDevtools()`. */
export interface DevtoolsOptions {
  /**
   * The nodes to show.
   * @defaultValue the nodes that `shared()` has open at any moment
   */
  readonly nodes?: readonly DoyenNode[];
  /**
   * The element to append the panel to.
   * @defaultValue none: the panel floats in a corner of the page
   */
  readonly target?: Element;
  /**
   * Returns a member's display name.
   * @defaultValue its id
   */
  readonly nameOf?: (memberId: string) => string;
}

/**
 * Mounts a collapsible panel that shows `node.inspect()`, with a button that hands leadership over.
 * It keeps no resource open, and does nothing during server rendering.
 *
 * @param options - See {@link DevtoolsOptions}.
 * @returns A function that removes the panel.
 * @throws TypeError for an invalid option.
 * @example
 * if (import.meta.env.DEV) (await import('@doyen/core/devtools')).mountDevtools();
 */
export function mountDevtools(options: DevtoolsOptions = {}): () => void {
  checkOptions(RULES, options, 'mountDevtools()');
  if (!globalThis.document) return () => undefined;

  const { nodes, target, nameOf = String } = options;
  const empty = element('p', {}, 'Nothing is open. Use a shared() resource, or pass { nodes }.');
  const legend = element('p', { class: 'quiet' }, LEGEND);
  const panel = element('details', { open: '' }, element('summary', {}, TITLE), legend, empty);

  const views = new Map<DoyenNode, NodeView>();
  const refresh = (): void => {
    const current = nodes ?? [...sharedNodes()].sort((a, b) => a.cluster.localeCompare(b.cluster));
    for (const [node, view] of views) {
      if (current.includes(node)) continue;
      view.remove();
      views.delete(node);
    }

    let previous: Element = empty;
    for (const node of current) {
      const view = views.get(node) ?? new NodeView(node, nameOf);
      if (!views.has(node)) previous.after(view.root);
      previous = view.root;
      views.set(node, view);
      if (panel.open) view.refresh();
    }

    setHidden(empty, current.length > 0);
    setHidden(legend, current.length === 0);
  };

  refresh();
  panel.addEventListener('toggle', refresh);

  const shadowHost = isolate(
    element('section', { 'aria-label': TITLE, class: target ? 'inline' : 'floating' }, panel),
  );
  (target ?? document.body ?? document.documentElement).append(shadowHost);

  // Polling adds no cost to calls, and a `fault` listener would silence the node's warnings.
  const timer = setInterval(refresh, REFRESH_MS);
  return () => {
    clearInterval(timer);
    panel.removeEventListener('toggle', refresh);
    for (const view of views.values()) view.remove();
    shadowHost.remove();
  };
}

/** Wraps content in a shadow root. A constructed style sheet works under a strict `style-src`. */
function isolate(content: Element): Element {
  const shadowHost = document.createElement('doyen-devtools');
  const shadow = shadowHost.attachShadow({ mode: 'open' });
  shadow.append(content);
  // jsdom does not support them.
  if (shadow.adoptedStyleSheets) {
    const sheet = new CSSStyleSheet();
    sheet.replaceSync(STYLE);
    shadow.adoptedStyleSheets = [sheet];
  }
  return shadowHost;
}

const TITLE = 'Doyen devtools';
const LEGEND =
  'Each resource elects its own leader, and a tab has a different member id in each. Epochs increase with every new leader and can skip numbers.';
const REFRESH_MS = 250;

const RULES: Rules<DevtoolsOptions> = {
  nodes: {
    expected: 'an array of nodes from `await join()`',
    isMet: (value) => Array.isArray(value) && value.every((node) => hasMethods(node, 'inspect')),
  },
  target: { expected: 'an element', isMet: (value) => hasMethods(value, 'append') },
  nameOf: FUNCTION,
};
