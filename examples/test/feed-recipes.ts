// The printed feeds, each with a server and the least code that puts its events on a page.
import { readSnippet } from '../../test-support/snippet.mjs';
import { createBackend as eventSource } from '../event-source/server.ts';
import { createBackend as trpc } from '../trpc/server.ts';
import type { App } from './deployment.ts';
import type { Interceptor } from './feed-run.ts';
import { serveAnswer, serveFiniteEvents, serveOrders } from './feed-servers.ts';

export interface Recipe extends Pick<App, 'createBackend'> {
  readonly name: string;
  /** Defines the feed, and names its handle `resource`. It also runs in a SharedWorker. */
  readonly module: string;
  /** Starts a listener. It can use `output`, `show()`, `add()` and `log`. */
  readonly listen: string;
}

const SHOW_ORDERS = `
  const setOrders = (list) => show(list.map(({ item }) => item));
  const addOrder = ({ item }) => add(item);`;

/** Listens from the start of the log, so that no snapshot can hide a lost event. */
export const FROM_START = "resource.listen(add, { onGap: () => 0, onEnd: () => log.push('end') });";

export const ORDERS: Recipe = {
  name: "the guide's orders",
  module: `${fromGuide('// orders.ts').replace('`wss://example.com', 'url + `')}
    const resource = orders('ada');`,
  listen: `const user = { id: 'ada' }; ${SHOW_ORDERS} ${fromGuide('const stop = orders')}`,
  createBackend: serveOrders,
};

export const ANSWER: Recipe = {
  name: "the guide's answer",
  module: `${fromGuide('// answer.ts')}
    const user = { id: globalThis.userId ?? 'ada' };
    const answerId = 'a1', resource = answer(user.id, answerId);`,
  listen: `const spinner = { remove: () => log.push('end') }; ${fromGuide('spinner.remove()')}`,
  createBackend: serveAnswer,
};

export const SSE = fromExample('event-source', eventSource);
export const FINITE_SSE: Recipe = { ...SSE, listen: FROM_START, createBackend: serveFiniteEvents };
export const TRPC = fromExample('trpc', trpc);

/** The recipes that load a snapshot, and then follow a log that never finishes. */
export const ENDLESS_RECIPES: readonly Recipe[] = [ORDERS, SSE, TRPC];

/** Replaces a recipe's listener with one of the guide's components, in StrictMode. */
export function inReact(recipe: Recipe, component: string, props: string): Recipe {
  return {
    ...recipe,
    module: `${recipe.module}
      import { StrictMode } from 'react';
      import { createRoot } from 'react-dom/client';
      ${fromGuide(`function ${component}`)}`,
    listen: `createRoot(output).render(<StrictMode><${component} ${props} /></StrictMode>);`,
  };
}

/** Passes each HTTP request for a recipe's server through `intercept`. */
export function withInterceptor(recipe: Recipe, intercept: Interceptor): Recipe {
  return {
    ...recipe,
    createBackend(room) {
      const backend = recipe.createBackend(room);
      return {
        ...backend,
        handle(request, response) {
          intercept(request, response, () => backend.handle(request, response));
        },
      };
    },
  };
}

/** The guide's blocks become one module, so they do not import each other. */
function fromGuide(marker: string): string {
  return readSnippet('docs/guide/feed.md', marker).replace(/^import .* from '\.\/.*/gm, '');
}

function fromExample(folder: string, createBackend: App['createBackend']): Recipe {
  return {
    name: folder,
    module: `import { feed, watchMessages } from '../${folder}/feed.ts';
      const resource = feed('ada');`,
    listen: "watchMessages('ada', show);",
    createBackend,
  };
}
