import type { Locator } from '@playwright/test';
import { Tab } from './tab.ts';

/** Page object for the editor demo. */
export class EditorTab extends Tab {
  get area(): Locator {
    return this.page.getByRole('textbox', { name: 'Document' });
  }

  async type(text: string): Promise<void> {
    await this.area.focus();
    await this.page.keyboard.type(text);
  }

  text(): Promise<string> {
    return this.page.evaluate(() => globalThis.doyenText?.text.toString() ?? '');
  }

  /** Returns the rendered lines, without remote cursors. */
  lines(): Promise<string[]> {
    return this.area.locator('.cm-line').evaluateAll((lines) =>
      lines.map((line) => {
        const copy = line.cloneNode(true) as Element;
        for (const cursor of copy.querySelectorAll('.cm-ySelectionCaret')) cursor.remove();
        return copy.textContent ?? '';
      }),
    );
  }

  /** Whether this replica is synced and the server has acknowledged all of its edits. */
  isSaved(): Promise<boolean> {
    return this.page.evaluate(() => {
      const { provider } = globalThis.doyenText ?? {};
      return provider?.synced === true && provider.unsynced === 0;
    });
  }

  /** Returns the label that other tabs show on this tab's cursor. */
  name(): Promise<string> {
    return this.page.evaluate(
      () => globalThis.doyenText?.provider.awareness.getLocalState()?.['user'].name ?? '',
    );
  }

  /** Returns the server's socket counts as displayed on the page. */
  async sockets(): Promise<string> {
    const count = await this.page.locator('#sockets').textContent();
    return `${count}: ${await this.page.locator('#socket-kinds').textContent()}`;
  }

  /** Returns the labels of the remote cursors. */
  cursors(): Promise<string[]> {
    return this.page.locator('.cm-ySelectionInfo').allTextContents();
  }
}
