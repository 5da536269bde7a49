import { type BrowserContext, expect, type Locator, type Page } from '@playwright/test';
import { SAMPLES } from '../backend/samples.mjs';
import type { Tabs } from './tabs.ts';

/** Page object for the editor demo. */
export class EditorTab {
  readonly page: Page;

  /** Resolves once both editors show the first note. */
  static async open(tabs: Tabs, origin: string, context?: BrowserContext): Promise<EditorTab> {
    const page = await tabs.newPage(context);
    await page.setViewportSize({ width: 1280, height: 720 });
    await page.goto(tabs.url({ origin: `${origin}/editor.html`, query: '' }));
    await expect(page.locator('.length')).toHaveText([/^[1-9]/, /^[1-9]/]);
    return new EditorTab(page);
  }

  private constructor(page: Page) {
    this.page = page;
  }

  get news(): Locator {
    return this.page.getByRole('status');
  }

  pane(name: string): Locator {
    return this.page.getByRole('region', { name, exact: true });
  }

  area(name: string): Locator {
    return this.pane(name).frameLocator('iframe').getByRole('textbox');
  }

  /** The labels of the other editors' cursors. */
  cursors(name: string): Locator {
    return this.area(name).locator('.cm-ySelectionInfo');
  }

  button(name: 'Go offline' | 'Go online' | 'Close the leader' | 'Restart the server'): Locator {
    return this.page.getByRole('button', { name });
  }

  /** A note's button in an editor's list, which includes its status. */
  listed(name: string, note: string): Locator {
    return this.pane(name).locator('.notes').getByRole('button', { name: note });
  }

  async closeNote(...names: string[]): Promise<void> {
    for (const name of names) await this.pane(name).getByRole('button', { name: 'Close' }).click();
  }

  async type(name: string, text: string): Promise<void> {
    await this.area(name).pressSequentially(text);
  }

  /** Both editors' texts, without the cursor labels that their elements contain. */
  texts(): Promise<(string | undefined)[]> {
    return this.page.evaluate(() =>
      doyenText.editors.map(({ view }) => view?.state.doc.toString()),
    );
  }

  /** Waits until the server counts this many characters in a note. */
  async expectStored(note: string, characters: number): Promise<void> {
    await expect(this.page.locator('#stored')).toHaveText(new RegExp(`${note}\\s${characters}\\b`));
  }

  /**
   * Waits until both editors and the server have the sample and each typed digit exactly once, over
   * one socket for each browser. Pass the digits in ascending order.
   */
  async expectSettled(digits: string, { sample = SAMPLES.Picnic, browsers = 1 } = {}) {
    await expect(async () => {
      const [left = '', right] = await this.texts();
      expect(right).toBe(left);
      expect(left.replace(/\d/g, '')).toBe(sample);
      expect([...left.replace(/\D/g, '')].sort().join('')).toBe(digits);

      const shown = await this.page.locator('#socket-count, #stored, .sync').allTextContents();
      const stored = expect.stringMatching(`^Picnic\\s${left.length} `);
      expect(shown).toEqual([String(browsers), stored, 'uploaded', 'uploaded']);
    }).toPass({ timeout: 30_000, intervals: [100] });
  }
}
