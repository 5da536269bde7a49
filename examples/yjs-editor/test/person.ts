import type { Page } from 'playwright-core';
import { expect, onTestFinished } from 'vitest';
import type { DiskProfiles } from '../../../test-support/browsers/disk-profiles.ts';
import { PATIENTLY } from '../../common/tabs.ts';

/** Somebody with a browser profile of their own, so that only WebRTC reaches the others. */
export class Person {
  readonly page: Page;
  /** When each of this page's saves started. */
  readonly requestTimes: number[] = [];
  warningCount = 0;

  static async open(browser: DiskProfiles, url: string, name: string, { isReachable = true } = {}) {
    const page = await browser.newPage({ viewport: { width: 400, height: 300 } });
    const context = page.context();
    onTestFinished(() => context.close());
    await context.addInitScript((name) => localStorage.setItem('name', name), name);
    if (!isReachable) await context.addInitScript(blockWebRtc);

    const person = new Person(page);
    await person.page.goto(url);
    return person;
  }

  private constructor(page: Page) {
    this.page = page;
    page.on('request', (request) => {
      if (request.method() === 'POST') this.requestTimes.push(Date.now());
    });
    page.on('dialog', (dialog) => {
      this.warningCount += 1;
      void dialog.accept();
    });
  }

  get link(): string {
    return this.page.url();
  }

  /** Types at the end of the document. */
  async type(text: string): Promise<void> {
    await this.press('ControlOrMeta+End');
    await this.page.keyboard.type(text);
  }

  async paste(text: string): Promise<void> {
    await this.page.locator('.cm-content').evaluate((content, pasted) => {
      const clipboardData = new DataTransfer();
      clipboardData.setData('text/plain', pasted);
      content.dispatchEvent(new ClipboardEvent('paste', { clipboardData, cancelable: true }));
    }, text);
  }

  async press(key: string): Promise<void> {
    await this.page.locator('.cm-content').press(key);
  }

  view() {
    return this.page.evaluate(() => {
      const textsOf = (selector: string) =>
        [...document.querySelectorAll(selector)].map((element) => {
          const copy = element.cloneNode(true) as Element;
          for (const caret of copy.querySelectorAll('.cm-ySelectionCaret')) caret.remove();
          return copy.textContent;
        });
      return {
        status: textsOf('#status').join(),
        text: textsOf('.cm-line').join('\n'),
        people: textsOf('#people li').sort(),
        cursors: textsOf('.cm-ySelectionInfo'),
      };
    });
  }

  async sees(expected: Partial<Awaited<ReturnType<Person['view']>>>): Promise<void> {
    await expect.poll(() => this.view(), PATIENTLY).toMatchObject(expected);
  }

  async crash(): Promise<void> {
    const session = await this.page.context().newCDPSession(this.page);
    const crashed = this.page.waitForEvent('crash');
    // The page crashes before it can reply.
    session.send('Page.crash').catch(() => undefined);
    await crashed;
  }
}

/** Allows only routes through a TURN server, of which there is none. Runs in the page. */
function blockWebRtc(): void {
  globalThis.RTCPeerConnection = class extends RTCPeerConnection {
    constructor() {
      super({ iceTransportPolicy: 'relay' });
    }
  };
}
