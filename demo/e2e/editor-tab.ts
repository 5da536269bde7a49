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

  isSynced(): Promise<boolean> {
    return this.page.evaluate(() => globalThis.doyenText?.provider.synced ?? false);
  }

  /** Starts recording `status` events. Returns a function that reads the distinct statuses. */
  async watchStatuses(): Promise<() => Promise<string[]>> {
    const seen = await this.page.evaluateHandle(() => {
      const statuses = new Set<string>();
      globalThis.doyenText?.provider.on('status', ({ status }) => statuses.add(status));
      return statuses;
    });
    return () => seen.evaluate((statuses) => [...statuses]);
  }

  /** Returns the label that other tabs show on this tab's cursor. */
  name(): Promise<string> {
    return this.page.evaluate(
      () => globalThis.doyenText?.provider.awareness.getLocalState()?.['user'].name ?? '',
    );
  }

  /** Returns the server's socket count as displayed on the page. */
  sockets(): Promise<string | null> {
    return this.page.locator('#sockets').textContent();
  }

  /** Returns the labels of the remote cursors. */
  cursors(): Promise<string[]> {
    return this.page.locator('.cm-ySelectionInfo').allTextContents();
  }
}
