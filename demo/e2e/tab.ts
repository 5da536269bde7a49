import { expect, type Page } from '@playwright/test';
import type { Progress } from '../src/computation/progress.ts';

export interface Leadership {
  readonly leader: string | null;
  readonly epoch: number;
}

/** Page object for one demo tab. */
export class Tab {
  readonly page: Page;

  constructor(page: Page) {
    this.page = page;
  }

  /** Resolves when the node exists. */
  async opened(): Promise<this> {
    await this.page.waitForFunction(() => globalThis.doyen !== undefined);
    return this;
  }

  id(): Promise<string> {
    return this.page.evaluate(() => globalThis.doyen?.id ?? '');
  }

  leadership(): Promise<Leadership> {
    return this.page.evaluate(() => {
      const leadership = globalThis.doyen?.leadership;
      return { leader: leadership?.current?.id ?? null, epoch: leadership?.epoch ?? 0 };
    });
  }

  isLeader(): Promise<boolean> {
    return this.page.evaluate(() => globalThis.doyen?.leadership.isSelf ?? false);
  }

  /** Returns the IDs of all members, including this tab. */
  members(): Promise<string[]> {
    return this.page.evaluate(() => globalThis.doyen?.members.map(({ id }) => id) ?? []);
  }

  /** How this tab reaches a member. */
  linkTo(id: string): Promise<string | undefined> {
    return this.page.evaluate(
      (wanted) => globalThis.doyen?.members.find((member) => member.id === wanted)?.link,
      id,
    );
  }

  progress(): Promise<Progress> {
    return this.page.evaluate(() => globalThis.doyenDemo.progress());
  }

  click(name: string): Promise<void> {
    return this.page.getByRole('button', { name, exact: true }).click();
  }

  /** Adds a peer, waits until it is a member, and returns its ID. */
  async addPeer(): Promise<string> {
    const count = await this.page.locator('[data-peer]').count();
    await this.click('Add a peer');
    const id = (await this.page.locator('[data-peer]').nth(count).getAttribute('data-peer')) ?? '';
    await expect.poll(() => this.members()).toContain(id);
    return id;
  }

  /** Returns the canvas as a data URL. */
  picture(): Promise<string> {
    return this.page.evaluate(() =>
      document.querySelector<HTMLCanvasElement>('#canvas')?.toDataURL(),
    ) as Promise<string>;
  }

  /** Waits for `tiles` finished tiles. Polls often, so that the picture is still incomplete. */
  async hasDone(tiles: number, revision: number): Promise<void> {
    const doneOf = async () => {
      const progress = await this.progress();
      return progress.revision === revision ? progress.done : 0;
    };
    await expect.poll(doneOf, { intervals: [50] }).toBeGreaterThanOrEqual(tiles);
  }

  async hasCompleted(): Promise<Progress> {
    await expect
      .poll(
        async () => {
          const { done, total } = await this.progress();
          return total > 0 && done === total;
        },
        { timeout: 50_000 },
      )
      .toBe(true);
    return this.progress();
  }

  /** Crashes the tab's renderer process and waits for the crash event. */
  async crashRenderer(): Promise<void> {
    const crashed = this.page.waitForEvent('crash');
    const devtools = await this.page.context().newCDPSession(this.page);
    // This command never gets a reply. It rejects when the connection closes.
    devtools.send('Page.crash').catch((error: Error) => error);
    await crashed;
  }
}
