import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import puppeteer, { type Browser, type Page } from 'puppeteer-core';
import type { TestBrowser, TestTab } from './browser.ts';
import { ProcessGroup } from './process-group.ts';

/**
 * Firefox over WebDriver BiDi. It is launched directly, because Puppeteer's launcher would put all
 * tabs in one process, unlike a real installation.
 */
class Firefox implements TestBrowser {
  readonly #group: ProcessGroup;
  readonly #browser: Browser;
  readonly #profile: string;
  readonly #tabs: Page[] = [];

  constructor(parts: { group: ProcessGroup; browser: Browser; profile: string }) {
    this.#group = parts.group;
    this.#browser = parts.browser;
    this.#profile = parts.profile;
  }

  async open(url: string): Promise<TestTab> {
    const page = await this.#browser.newPage();
    this.#tabs.push(page);
    await page.goto(url);
    return new FirefoxTab(page, this.#group);
  }

  async closeTabs(): Promise<void> {
    const tabs = this.#tabs.splice(0).filter((page) => !page.isClosed());
    await Promise.all(tabs.map((page) => page.close()));
  }

  async close(): Promise<void> {
    await this.#group.kill();
    await rm(this.#profile, { recursive: true, force: true, maxRetries: 5 });
  }

  async start({ url, profile }: { url: string; profile: string }): Promise<ProcessGroup> {
    return startFirefox(profile, url);
  }
}

class FirefoxTab implements TestTab {
  readonly #page: Page;
  readonly #group: ProcessGroup;

  constructor(page: Page, group: ProcessGroup) {
    this.#page = page;
    this.#group = group;
  }

  evaluate<Result, Given>(
    run: (given: Given) => Result | Promise<Result>,
    given?: Given,
  ): Promise<Result> {
    return this.#page.evaluate(run as (given: unknown) => Result | Promise<Result>, given);
  }

  async navigate(url: string): Promise<void> {
    await this.#page.goto(url);
  }

  async back(): Promise<void> {
    await this.#page.goBack();
  }

  close(): Promise<void> {
    return this.#page.close();
  }

  kill(): Promise<void> {
    return this.#group.killGrowing((grow) => this.#page.evaluate(grow));
  }
}

export async function launch(): Promise<TestBrowser> {
  const profile = await mkdtemp(path.join(tmpdir(), 'doyen-firefox-'));
  const group = await startFirefox(profile, '--remote-debugging-port=0');
  const endpoint = await group.waitForOutput(/WebDriver BiDi listening on (ws:\S+)/);
  const browser = await puppeteer.connect({
    browserWSEndpoint: `${endpoint}/session`,
    protocol: 'webDriverBiDi',
    // Otherwise Firefox resizes every new tab, and sends the driver a copy of every request.
    defaultViewport: null,
    networkEnabled: false,
  });
  return new Firefox({ group, browser, profile });
}

async function startFirefox(profile: string, arg: string): Promise<ProcessGroup> {
  const lines = Object.entries(PREFERENCES).map(
    ([name, value]) => `user_pref(${JSON.stringify(name)}, ${JSON.stringify(value)});\n`,
  );
  await writeFile(path.join(profile, 'user.js'), lines.join(''));
  await mkdir(path.join(profile, 'chrome'), { recursive: true });
  await writeFile(path.join(profile, 'chrome', 'userChrome.css'), HIDE_TOOLBARS);

  const file = process.env['DOYEN_FIREFOX'] ?? 'firefox-esr';
  return new ProcessGroup(file, [
    '--headless',
    '--no-remote',
    '--window-size=500,200',
    '--profile',
    profile,
    arg,
  ]);
}

/** Even without a screen, Firefox lays out and draws its toolbars whenever a tab changes. */
const HIDE_TOOLBARS = '#navigator-toolbox, #statuspanel { display: none !important; }';

/** Disables first-run pages, background work and animations, which slow down tests. */
const PREFERENCES = {
  'app.normandy.enabled': false,
  'browser.aboutwelcome.enabled': false,
  'browser.backup.enabled': false,
  'browser.chrome.site_icons': false,
  'browser.ml.enable': false,
  'browser.newtab.preload': false,
  'browser.newtabpage.activity-stream.testing.shouldInitializeFeeds': false,
  'browser.newtabpage.enabled': false,
  'browser.pagethumbnails.capturing_disabled': true,
  'browser.region.update.enabled': false,
  'browser.safebrowsing.malware.enabled': false,
  'browser.safebrowsing.phishing.enabled': false,
  'browser.shell.checkDefaultBrowser': false,
  'browser.startup.homepage_override.mstone': 'ignore',
  'browser.startup.page': 0,
  'browser.tabs.remote.separatePrivilegedContentProcess': false,
  'browser.translations.enable': false,
  'datareporting.healthreport.uploadEnabled': false,
  'datareporting.policy.dataSubmissionEnabled': false,
  'dom.ipc.processPrelaunch.enabled': false,
  'extensions.webcompat.enable_interventions': false,
  'extensions.webcompat.enable_shims': false,
  'layout.frame_rate': 4,
  'network.captive-portal-service.enabled': false,
  'network.connectivity-service.enabled': false,
  'places.history.enabled': false,
  'reader.parse-on-load.enabled': false,
  'services.settings.server': 'data:,',
  'toolkit.legacyUserProfileCustomizations.stylesheets': true,
  'ui.prefersReducedMotion': 1,
};
