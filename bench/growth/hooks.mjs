// @ts-check
import { createRequire } from 'node:module';
import { shared } from '@doyen/core/shared';
import { fakeTabs } from '@doyen/core/testing';
import { cpuMs, printRatios, sizesOf } from './ratios.mjs';

/** @param {import('./ratios.mjs').Options} options */
export async function run(options) {
  const { hooks, React, render } = await loadReact();
  const tabs = fakeTabs();
  /** @param {import('@doyen/core/shared').SharedContext<number>} context */
  const open = ({ publish, emit }) => ({
    send(/** @type {number} */ count) {
      publish(count);
      emit(count);
    },
  });
  const counter = shared('counter', open, { initial: 0 })('all');
  const ignore = () => undefined;

  const useStore = () => React.useSyncExternalStore(counter.subscribe, counter.getSnapshot).value;
  const useEvents = () => React.useEffect(() => counter.listen(ignore), []);
  const pairs = [
    { hook: 'useShared()', useBare: useStore, useHook: () => hooks.useShared(counter).value },
    { hook: 'useListen()', useBare: useEvents, useHook: () => hooks.useListen(counter, ignore) },
  ];

  /** @param {() => unknown} Component @param {number} count */
  const update = (Component, count) => () =>
    cpuMs(async () => {
      const unmount = render(Component, count);
      for (let turn = 1; turn <= 10; turn += 1) await counter.api.send(turn);
      unmount();
    });
  const comparisons = pairs.flatMap(({ hook, useBare, useHook }) =>
    sizesOf(200, options).map((count) => ({
      name: `\`${hook}\` in ${count} components, 10 updates`,
      bare: update(useBare, count),
      doyen: update(useHook, count),
    })),
  );
  await printRatios("React hooks, against React's own on the same resource", comparisons, options);
  await tabs.close();
}

/** The hooks need the copy of React that their package resolves. */
async function loadReact() {
  const folder = new URL('../../packages/react/', import.meta.url);
  const require = createRequire(folder);
  const { document } = new (require('jsdom').JSDOM)().window;
  // Users run the production build, which is several times as fast.
  process.env['NODE_ENV'] = 'production';
  Object.assign(globalThis, { window: document.defaultView, document });
  globalThis.navigator ??= document.defaultView.navigator;
  const [React, { createRoot }, { flushSync }] = ['react', 'react-dom/client', 'react-dom'].map(
    (name) => require(name),
  );

  /** @param {() => unknown} Component @param {number} length */
  const render = (Component, length) => {
    const root = createRoot(document.createElement('div'));
    const children = Array.from({ length }, (_, key) => React.createElement(Component, { key }));
    flushSync(() => root.render(children));
    return () => root.unmount();
  };
  return { hooks: await import(new URL('dist/index.js', folder).href), React, render };
}
