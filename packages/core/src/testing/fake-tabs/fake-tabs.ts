import { checkValue, FUNCTION, formatValue } from '../../base/validation.ts';
import { roomDouble } from '../../engines/mesh/room-double.ts';
import { testDouble } from '../../engines/tabs/test-double.ts';
import type { Definition } from '../../features/shared/definition.ts';
import { registry } from '../../features/shared/registry.ts';
import type { Resource } from '../../features/shared/resource.ts';
import { FakeBrowser, FakePage } from './fake-browser.ts';
import { FakeRooms } from './fake-rooms.ts';
import type { FakeTab, FakeTabs } from './types.ts';

/** Undoes the latest `fakeTabs()`. */
let uninstall: (() => void) | undefined;

/**
 * Runs `shared()`, `join()` from `@doyen/core/tabs` and the React hooks in an in-memory browser,
 * for tests in jsdom or Node.js. It also applies to modules that have already been imported.
 *
 * Each `joinRoom()` joins as another device, in memory. It contacts neither `signaling` nor
 * `server`, so a member hosts, and the state lasts until the last one leaves.
 *
 * Calling it again closes the previous browser, so tests in one file cannot use it concurrently.
 *
 * @returns Controls for other tabs. Await `close()` after each test.
 * @example
 * const tabs = fakeTabs();
 * onTestFinished(tabs.close);
 * const other = tabs.open();
 * await other.use(price); // the other tab leads
 * render(<Price />);
 * other.crash(); // this tab takes over
 */
export function fakeTabs(): FakeTabs {
  uninstall?.();

  const browser = new FakeBrowser();
  const page = new FakePage(browser);
  const rooms = new FakeRooms();

  const cleanups = [
    override(roomDouble, { current: rooms }),
    () => rooms.close(),
    override(testDouble, { join: page.join }),
    () => {
      page.close();
      for (const family of registry.values()) family.reset();
    },
  ];
  const cleanUp = (): void => {
    for (const cleanup of cleanups.splice(0).reverse()) cleanup();
  };
  uninstall = cleanUp;

  return {
    open() {
      const tab = openTab(browser);
      cleanups.push(tab.close);
      return tab;
    },
    stub(resource: unknown, factory: unknown) {
      checkValue('factory', factory, FUNCTION, 'tabs.stub()');
      const { definition } = find(resource, 'tabs.stub()');
      cleanups.push(override(definition, { factory: factory as Definition['factory'] }));
    },
    close: () => browser.settle().then(cleanUp),
  };
}

function openTab(browser: FakeBrowser): FakeTab {
  const page = new FakePage(browser);
  const copies = new Map<Resource, Resource>();
  const close = (): void => {
    page.close();
    for (const copy of copies.values()) copy.reset();
  };

  return {
    async use(handle) {
      const { resource } = find(handle, 'tab.use()');
      const copy = copies.get(resource) ?? resource.copy(page);
      copies.set(resource, copy);
      await new Promise<void>((resolve) => {
        copy.handle.subscribe(({ status }) => status === 'connecting' || resolve());
      });
      return copy.handle as unknown as typeof handle;
    },
    async join(options) {
      const node = await page.join(options);
      await browser.settle();
      return node;
    },
    close,
    crash() {
      page.crash();
      close();
    },
  };
}

function find(handle: unknown, operation: string): { definition: Definition; resource: Resource } {
  for (const { definition, resources } of registry.values()) {
    // A keyed resource's function is not a handle, but has the properties of one.
    const resource = resources.find((each) => each.handle.api === Object(handle).api);
    if (resource) return { definition, resource };
  }
  throw new TypeError(
    `${operation}: resource must come from shared() and have a unique name, got ${formatValue(handle)}`,
  );
}

/** Returns a function that restores the previous values. */
function override<T extends object>(target: T, values: Partial<T>): () => void {
  const previous = { ...target };
  Object.assign(target, values);
  return () => Object.assign(target, previous);
}
