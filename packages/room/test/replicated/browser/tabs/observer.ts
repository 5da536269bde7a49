import type { ServerResponse } from 'node:http';
import { beforeAll, beforeEach, expect } from 'vitest';
import { EVENTUALLY } from '../../../../../../test-support/browsers/chromium-fixture.ts';
import { bundleApp, Site } from '../../../../../../test-support/site.ts';
import type { Report } from './page.ts';

/** Serves the test page to the enclosing suite, and collects the reports of each test's cluster. */
export class Observer {
  site!: Site;
  #cluster = '';
  #reports: Report[] = [];
  readonly #hung: ServerResponse[] = [];

  constructor() {
    beforeAll(async () => {
      const serve = await bundleApp(new URL('page.ts', import.meta.url), {
        onPost: (body) => {
          if (Object(body).cluster === this.#cluster) this.#reports.push(body as Report);
        },
      });
      this.site = await Site.listen((request, response) =>
        request.url === '/hang' ? this.#hung.push(response) : serve(request, response),
      );
      return () => this.site.close();
    });
    beforeEach(() => {
      this.#cluster = crypto.randomUUID();
      this.#reports = [];
    });
  }

  /** Unblocks the hung pages. */
  release(): void {
    for (const response of this.#hung.splice(0)) response.end();
  }

  url(id: string, role: 'writer' | 'reader' | 'idle' = 'idle', origin = this.site.origin): string {
    return `${origin}/?cluster=${this.#cluster}&id=${id}&role=${role}`;
  }

  all<Type extends Report['type']>(type: Type) {
    return this.#reports.filter(
      (report): report is Extract<Report, { type: Type }> => report.type === type,
    );
  }

  get leader(): string {
    return this.all('leads').sort((one, two) => two.epoch - one.epoch)[0]?.id ?? '';
  }

  /** The timeout applies to each report, because a slow disk can stretch a hundred of them. */
  async until(type: Report['type'], count = 1): Promise<void> {
    for (let seen = this.all(type).length; seen < count; seen = this.all(type).length)
      await expect.poll(() => this.all(type).length, EVENTUALLY).toBeGreaterThan(seen);
  }

  async untilHung(): Promise<void> {
    await expect.poll(() => this.#hung.length, EVENTUALLY).toBe(1);
  }

  /** Waits until each of these tabs has had more actions acknowledged than it had in flight. */
  async untilProgress(...ids: string[]): Promise<void> {
    const start = this.all('added').length;
    const isStalled = (id: string) =>
      this.all('added')
        .slice(start)
        .filter((each) => each.id === id).length < 20;
    await expect.poll(() => ids.filter(isStalled), EVENTUALLY).toEqual([]);
  }

  /** Checks that the reader found each acknowledged item once, at the index that its caller got. */
  async expectNothingLostOrDoubled(): Promise<void> {
    await this.until('read');
    const items = this.all('read')[0]?.items ?? [];
    expect(this.all('added').filter(({ item, index }) => items[index] !== item)).toEqual([]);
    expect(new Set(items).size).toBe(items.length);
    expect(this.all('error')).toEqual([]);
  }
}
