import { existsSync, readdirSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { TestBrowser, TestTab } from './browser.ts';
import { ProcessGroup } from './process-group.ts';
import { openScreen, type Screen } from './screen.ts';
import { WebDriverSession } from './web-driver.ts';

/** WebKitGTK's MiniBrowser. It has no headless mode, so it runs on a virtual display. */
class WebKit implements TestBrowser {
  readonly #screen: Screen;
  readonly #home: string;
  #session: Promise<Session> | undefined;
  readonly #tabs: WebKitTab[] = [];

  constructor(parts: { screen: Screen; home: string }) {
    this.#screen = parts.screen;
    this.#home = parts.home;
  }

  async open(url: string, { isVisible } = { isVisible: false }): Promise<TestTab> {
    this.#session ??= this.#begin();
    const { driver, first } = await this.#session;
    const { handle } = await driver.in(first, (send) =>
      send<{ handle: string }>('window/new', { type: isVisible ? 'window' : 'tab' }),
    );
    const tab = new WebKitTab(driver, handle);
    this.#tabs.push(tab);
    await tab.navigate(url);
    return tab;
  }

  async closeTabs(): Promise<void> {
    const tabs = this.#tabs.splice(0).filter(({ state }) => state !== 'closed');
    // The session ends as soon as any page's process dies.
    if (tabs.some(({ state }) => state === 'killed')) await this.#end();
    else await Promise.all(tabs.map((tab) => tab.close()));
  }

  async close(): Promise<void> {
    await this.#end();
    await this.#screen.group.kill();
    await rm(this.#home, { recursive: true, force: true, maxRetries: 5 });
  }

  /** Runs without a driver, because automated sessions do not persist data. */
  async start({ url, profile }: { url: string; profile: string }): Promise<ProcessGroup> {
    return new ProcessGroup(miniBrowser(), [url], this.#env(profile));
  }

  async #begin(): Promise<Session> {
    const driver = await WebDriverSession.start({
      file: process.env['DOYEN_WEBKIT'] ?? 'WebKitWebDriver',
      env: this.#env(this.#home),
      capabilities: {
        'webkitgtk:browserOptions': { binary: miniBrowser(), args: ['--automation'] },
      },
    });
    return { driver, first: await driver.firstWindow() };
  }

  async #end(): Promise<void> {
    const session = await this.#session;
    this.#session = undefined;
    await session?.driver.group.kill();
  }

  #env(home: string): Record<string, string> {
    return {
      DISPLAY: this.#screen.display,
      HOME: home,
      XDG_RUNTIME_DIR: home,
      XDG_DATA_HOME: path.join(home, 'data'),
      XDG_CACHE_HOME: path.join(home, 'cache'),
      XDG_CONFIG_HOME: path.join(home, 'config'),
      GDK_BACKEND: 'x11',
      LIBGL_ALWAYS_SOFTWARE: '1',
      NO_AT_BRIDGE: '1',
      // Compositing in software takes a fifth of a tab's CPU time.
      WEBKIT_DISABLE_COMPOSITING_MODE: '1',
      WEBKIT_DISABLE_DMABUF_RENDERER: '1',
    };
  }
}

class WebKitTab implements TestTab {
  state: 'open' | 'closed' | 'killed' = 'open';
  readonly #driver: WebDriverSession;
  readonly #handle: string;

  constructor(driver: WebDriverSession, handle: string) {
    this.#driver = driver;
    this.#handle = handle;
  }

  async evaluate<Result, Given>(
    run: (given: Given) => Result | Promise<Result>,
    given?: Given,
  ): Promise<Result> {
    const script = `const [given, done] = [arguments[0] ?? undefined, arguments[1]];
      Promise.resolve(given).then(${run}).then(
        (value) => done({ value }), (error) => done({ error: String(error) }));`;
    const { value, error } = await this.#driver.in(this.#handle, (send) =>
      send<{ value: Result; error?: string }>('execute/async', { script, args: [given ?? null] }),
    );
    if (error !== undefined) throw new Error(error);
    return value;
  }

  async navigate(url: string): Promise<void> {
    await this.#driver.in(this.#handle, (send) => send('url', { url }));
  }

  async back(): Promise<void> {
    await this.#driver.in(this.#handle, (send) => send('back', {}));
  }

  async close(): Promise<void> {
    this.state = 'closed';
    await this.#driver.in(this.#handle, (send) => send('window', null));
  }

  async kill(): Promise<void> {
    this.state = 'killed';
    await this.#driver.group.killGrowing((grow) => this.evaluate(grow));
  }
}

interface Session {
  readonly driver: WebDriverSession;
  /** Stays open, because a new window can only be opened from an existing one. */
  readonly first: string;
}

export async function launch(): Promise<TestBrowser> {
  const screen = await openScreen();
  const home = await mkdtemp(path.join(tmpdir(), 'doyen-webkit-'));
  return new WebKit({ screen, home });
}

/** Debian installs it in an architecture-specific directory. */
function miniBrowser(): string {
  const places = readdirSync('/usr/lib').map(
    (folder) => `/usr/lib/${folder}/webkit2gtk-4.1/MiniBrowser`,
  );
  const found = places.find((place) => existsSync(place));
  if (!found) throw new Error(`WebKitGTK is not installed: none of ${places}`);
  return found;
}
