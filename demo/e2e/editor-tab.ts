import { type BrowserContext, expect, type Locator, type Page } from '@playwright/test';
import { documentOf } from '../src/editor/draft.ts';
import type { Tabs } from './tabs.ts';

const SAMPLE = documentOf({ seat: 0 }).getText('text').toString();

/** Page object for the editor demo. */
export class EditorTab {
  readonly page: Page;

  static async open(tabs: Tabs, origin: string, context?: BrowserContext): Promise<EditorTab> {
    const page = await tabs.newPage(context);
    await page.setViewportSize({ width: 1280, height: 720 });
    await page.goto(tabs.url({ origin: `${origin}/editor.html`, query: '' }));
    return new EditorTab(page);
  }

  private constructor(page: Page) {
    this.page = page;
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

  button(name: 'Close the leader' | 'Restart the server'): Locator {
    return this.page.getByRole('button', { name });
  }

  async type(name: string, text: string): Promise<void> {
    await this.area(name).pressSequentially(text);
  }

  /** Records the `status` events of the open editors. Returns a function that reads them. */
  async watchStatuses(): Promise<() => Promise<string[]>> {
    const seen = await this.page.evaluateHandle(() => {
      const statuses: string[] = [];
      for (const { provider } of doyenText.editors) {
        provider.on('status', ({ status }) => statuses.push(status));
      }
      return statuses;
    });
    return () => seen.jsonValue();
  }

  /**
   * Waits until both editors and the server have the sample and each typed digit exactly once, over
   * one socket. Pass the digits in ascending order.
   */
  async expectSettled(digits: string, sample = SAMPLE): Promise<void> {
    await expect(async () => {
      const [left = '', right] = await this.page.evaluate(() =>
        doyenText.editors.map(({ view }) => view.state.doc.toString()),
      );
      expect(right).toBe(left);
      expect(left.replace(/\d/g, '')).toBe(sample);
      expect([...left.replace(/\D/g, '')].sort().join('')).toBe(digits);

      const shown = await this.page.locator('#socket-count, #stored, .sync').allTextContents();
      expect(shown).toEqual(['1', `${left.length} characters`, 'synced', 'synced']);
    }).toPass({ timeout: 30_000, intervals: [100] });
  }
}
