// Drives the guide's files as they are printed, with React's development build in StrictMode.
import path from 'node:path';
import { build } from 'esbuild';
import type { BrowserContext, Page } from 'playwright-core';
import { expect, onTestFinished } from 'vitest';
import { DiskProfiles } from '../../../test-support/browsers/disk-profiles.ts';
import { PATIENTLY } from '../../common/tabs.ts';
import { Deployment } from './deployment.ts';

export async function bundle(file: string): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: [path.resolve(import.meta.dirname, file)],
    bundle: true,
    minify: true,
    write: false,
    format: 'esm',
    jsx: 'automatic',
    conditions: ['doyen-source'],
    define: { 'process.env.NODE_ENV': '"development"' },
  });
  return outputFiles[0].text;
}

/** One test's server and devices. No page may report an error. */
export class NotesApp {
  readonly server: Deployment;
  /** What a tab gets when it loads. */
  script: string;
  readonly #profiles = new DiskProfiles();
  readonly #errors: string[] = [];

  static async start(script: string, serverFile?: string): Promise<NotesApp> {
    return new NotesApp(script, await Deployment.start(serverFile));
  }

  private constructor(script: string, server: Deployment) {
    this.script = script;
    this.server = server;
    onTestFinished(async () => {
      await this.#profiles.close();
      await server.close();
      expect(this.#errors).toEqual([]);
    });
  }

  /** Opens a browser that has the app's files also offline, as a service worker would arrange. */
  async openDevice(html = ''): Promise<BrowserContext> {
    // A page that Playwright supplies has no address, so Chromium takes it for a public one.
    const device = await this.#profiles.newContext({ permissions: ['local-network-access'] });
    device.on('weberror', (error) => this.#errors.push(error.error().message));
    device.on('console', (message) => {
      const isNetwork = /^(Failed to load resource|WebSocket connection)/.test(message.text());
      if (message.type() === 'error' && !isNetwork) this.#errors.push(message.text());
    });

    const body = `<!doctype html><link rel="stylesheet" href="/style.css"><main>${html}</main>
      <script type="module" src="/page.js"></script>`;
    await device.route(`${this.server.origin}/`, (route) =>
      route.fulfill({ body, contentType: 'text/html' }),
    );
    await device.route('**/style.css', (route) =>
      route.fulfill({ path: path.join(import.meta.dirname, '../style.css') }),
    );
    await device.route('**/page.js', (route) =>
      route.fulfill({ body: this.script, contentType: 'text/javascript' }),
    );
    return device;
  }

  async openTab(device: BrowserContext, loginAs?: string): Promise<Page> {
    const tab = await device.newPage();
    await tab.goto(this.server.origin);
    if (loginAs) await click(tab, `Log in as ${loginAs}`);
    await tab.waitForSelector('[type=submit]:enabled');
    return tab;
  }

  /** Opens a tab on a device of its own. */
  async logIn(user: string): Promise<Page> {
    return this.openTab(await this.openDevice(), user);
  }

  async goOffline(device: BrowserContext): Promise<void> {
    await device.setOffline(true);
    await this.server.stop();
  }

  async goOnline(device: BrowserContext): Promise<void> {
    await this.server.resume();
    await device.setOffline(false);
  }
}

export const click = (tab: Page, name: string) =>
  tab.getByRole('button', { name, exact: true }).click();

export async function type(tab: Page, text: string) {
  await tab.click('.tiptap');
  await tab.keyboard.press('Control+End');
  await tab.keyboard.type(text);
}

/** Uses only the keyboard. */
export async function addNote(tab: Page, title: string, text: string) {
  await tab.getByPlaceholder('Title').fill(title);
  await tab.keyboard.press('Enter');
  await tab.waitForSelector('[aria-label=Note]:focus');
  await tab.keyboard.type(text);
}

export async function deleteNote(tab: Page, title: string) {
  await click(tab, `Delete ${title}`);
  await click(tab, 'Delete');
}

/** Makes the tab ask for the list now, instead of within 30 s. */
export const refresh = (tab: Page) => tab.evaluate(() => dispatchEvent(new Event('online')));

export const poll = <Value>(read: () => Value): ReturnType<typeof expect.poll<Value>> =>
  expect.poll(read, PATIENTLY);
export const rowsOf = (tab: Page) =>
  tab.$$eval('main > ul > li', (rows) =>
    rows.map(({ children: [a, b] }) => `${a.textContent}: ${b.textContent}`),
  );
export const textOf = (tab: Page) =>
  tab.evaluate(() => Reflect.get(document.querySelector('.tiptap') ?? {}, 'editor')?.getText());
export const alertsOf = async (tab: Page) =>
  (await tab.locator('[role=alert]').allTextContents()).join('');
