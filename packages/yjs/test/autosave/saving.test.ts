import { describe, expect, test, vi } from 'vitest';
import * as Y from 'yjs';
import { nextRequestAt } from '../../src/autosave/schedule.ts';
import { encodeEnvelope, encodeMessage } from '../../src/provider/message.ts';
import { corrected, documentWith, type Editor, Office } from './office.ts';

/** Each editor types five letters a second. */
async function typeFor(office: Office, editors: readonly Editor[], ms: number): Promise<void> {
  for (let elapsedMs = 0; elapsedMs < ms; elapsedMs += 200) {
    for (const editor of editors) editor.type('x');
    await office.sim.run(200);
  }
}

describe('who saves', () => {
  test('Y51: the leader saves for five people who type and delete, about once a second', async () => {
    const office = await Office.start({ nodes: 5 });
    const editors = await office.openAll('n1', 'n2', 'n3', 'n4', 'n5');
    office.requests.length = 0;

    for (let second = 0; second < 20; second += 1) {
      await typeFor(office, editors, 1000);
      for (const editor of editors) editor.act(() => editor.text.delete(second, 1));
    }
    expect(office.requests.length).toBeGreaterThanOrEqual(18);
    expect(office.requests.length).toBeLessThanOrEqual(20);

    await office.sim.run(5000);
    expect(new Set(office.requests.map(({ id }) => id))).toEqual(new Set(['n1']));
    expect(office.stored()).toBe(editors[1].text.toString());
    expect(editors.map(({ saving }) => saving.status)).toEqual(Array(5).fill('saved'));
  });

  test.each([
    ['closes', 1300, (office: Office) => office.sim.leave('n1')],
    ['crashes', 4100, (office: Office) => office.sim.crash('n1')],
    ['hangs', 4100, (office: Office) => office.sim.pause('n1')],
    ['is logged out', 4100, (office: Office) => office.conditions.set('n1', 401)],
    ['gets no answer', 4100, (office: Office) => office.conditions.set('n1', 'hang')],
  ])('Y51: an edit is saved when the leader %s, within %d ms', async (_, withinMs, fault) => {
    const office = await Office.start();
    const [, , author] = await office.openAll('n1', 'n2', 'n3');
    fault(office);
    author.type('text');
    expect(await office.untilStored('text')).toBeLessThan(withinMs);
    expect(await office.until(author, 'saved')).toBeLessThan(200);
  });

  test('Y51: documents on one node keep their receipts apart, whatever the leader has open', async () => {
    const office = await Office.start();
    const other = office.open('n1', 'other');
    office.open('n2', 'other');
    const [author] = await office.openAll('n2', 'n3');

    author.type('text');
    other.type('other');
    await office.untilStored('other', 'other');
    await office.sim.run(200);
    expect(author.saving.status).toBe('saving');
    expect(await office.untilStored('text')).toBeLessThan(3000);
  });

  test('Y51: receipts that lack an edit do not postpone its saving', async () => {
    const office = await Office.start();
    const [leader, author] = await office.openAll('n1', 'n2');
    office.cluster.intercept('n2', () => 'sent');

    author.type('!');
    await typeFor(office, [leader], 4200);
    expect(office.stored()).toContain('!');
  });

  test("Y51: uses neither the application's job nor its channels", async () => {
    const office = await Office.start();
    const [, author] = await office.openAll('n1', 'n2');
    const dropped = vi.fn();
    office.sim.node('n3').addEventListener('dropped', dropped);
    const job = vi.fn();
    void office.sim.node('n3').leadership.lead(job);

    await typeFor(office, [author], 10_000);
    office.condition = 'offline';
    await typeFor(office, [author], 30_000);
    expect([job.mock.calls.length, dropped.mock.calls.length]).toEqual([1, 0]);
  });

  test('Y52: an idle page fetches what an unreachable one has saved', async () => {
    const office = await Office.start();
    const [leader, , stranger] = await office.openAll('n1', 'n2', 'n3');
    stranger.provider.disconnect();
    stranger.type('text');
    office.requests.length = 0;

    expect(await office.sim.runUntil(() => leader.text.length > 0)).toBeLessThan(11_000);
    await office.sim.run(60_000);
    expect(office.requests.filter(({ id }) => id === 'n2')).toEqual([]);
  });

  const slow = (durationMs: number) => ({
    last: { endedAt: 0, durationMs, retryAfterMs: 0 },
    unsavedSince: 0,
  });
  const asked = (retryAfterMs: number) => ({
    last: { ...slow(0).last, retryAfterMs },
    failureCount: 1,
  });

  test.each([
    ['loads immediately', { last: undefined, isInCharge: false }, -Infinity],
    ['saves a second after an edit', { unsavedSince: 500 }, 1500],
    ['saves a second after the last save', { unsavedSince: -500 }, 1000],
    ['leaves time to the leader', { unsavedSince: 500, isInCharge: false }, 4000],
    ['rests after a slow save', { ...slow(2000), isInCharge: false }, 8000],
    ['rests up to a limit', { ...slow(9000), isInCharge: false }, 15_000],
    ['does not rest if it is in charge', slow(2000), 1000],
    ['polls', { receiptAt: 300 }, 10_300],
    ['leaves polling to the leader', { receiptAt: 300, isInCharge: false }, 12_800],
    ['backs off', { failureCount: 1, unsavedSince: 0 }, 2000],
    ['backs off up to a limit', { failureCount: 2000 }, 8000],
    ['backs off further from a 413', { failureCount: 2000, isStillTooLarge: true }, 60_000],
    ['waits as long as the server asks', asked(60_000), 60_000],
    ['backs off although the server asks for less', asked(-5000), 2000],
    ['waits for the server up to a limit', asked(Infinity), 300_000],
    ['slows down with many closed documents', { failureCount: 9, closedCount: 300 }, 24_000],
  ])('Y52: a page %s', (_, facts, expected) => {
    const idle = { isInCharge: true, jitter: 0.5, failureCount: 0, closedCount: 0, receiptAt: 0 };
    const usual = { ...idle, ...slow(0), unsavedSince: undefined, isStillTooLarge: false };
    expect(nextRequestAt({ ...usual, ...facts })).toBe(expected);
  });
});

describe('the status', () => {
  test("Y50: is about this page's own edits while somebody else keeps typing", async () => {
    const office = await Office.start();
    const [, author, other] = await office.openAll('n1', 'n2', 'n3');
    author.type('a');
    await typeFor(office, [other], 10_000);
    expect(author.statuses).toEqual(['saved', 'saving', 'saved']);
  });

  test.each(['before', 'after'])(
    'Y50: counts what a local copy brings back %s loading as unsaved',
    async (when) => {
      const office = await Office.start({ nodes: 1 });
      const doc = new Y.Doc();
      const restore = () => Y.applyUpdate(doc, Y.encodeStateAsUpdate(documentWith('old')), 'copy');
      if (when === 'before') restore();
      const editor = office.open('n1', 'notes', doc);
      await office.outcomeOf(editor.saving.whenLoaded());
      if (when === 'after') editor.act(restore);

      expect(editor.saving.status).toBe('saving');
      await office.until(editor, 'saved');
      expect(office.stored()).toBe('old');
    },
  );

  test('Y50: notices a deletion next to one that is saved', async () => {
    const office = await Office.start();
    const [, author] = await office.openAll('n1', 'n2');
    author.type('abcd');
    for (const expected of ['bcd', 'cd', 'd']) {
      await office.until(author, 'saved');
      author.act(() => author.text.delete(0, 1));
      await office.until(author, 'saved');
      expect(office.stored()).toBe(expected);
    }

    // These two become one range, which starts with a deletion that the first save has covered.
    author.type('xy');
    author.act(() => author.text.delete(1, 1));
    office.latencyMs = 300;
    await office.untilStored('dy');
    author.act(() => author.text.delete(1, 1));
    await office.until(author, 'saved');
    expect(office.stored()).toBe('d');
  });

  test('Y50: follows edits even if an earlier listener throws', async () => {
    const office = await Office.start({ nodes: 1 });
    const doc = new Y.Doc();
    doc.on('update', () => {
      throw new Error('The database connection is closing.');
    });
    const editor = office.open('n1', 'notes', doc);
    await office.until(editor, 'saved');

    const logged = vi.spyOn(console, 'error').mockImplementation(() => undefined);
    editor.type('text');
    expect(logged.mock.calls.join()).toContain('closing');
    expect(editor.saving.status).toBe('saving');
    await office.untilStored('text');
  });

  test('Y50: reaches every listener in order, even if one of them edits', async () => {
    const office = await Office.start({ nodes: 1 });
    const editor = office.open('n1');
    editor.saving.once('status', () => editor.type('Template'));
    const shown: string[] = [];
    editor.saving.on('status', ({ status }) => shown.push(status));

    await office.untilStored('Template');
    expect(shown).toEqual(['saved', 'saving']);
  });

  test('Y50: loaded text cannot be undone', async () => {
    const office = await Office.start({ nodes: 1 });
    office.documents.set('notes', Y.encodeStateAsUpdate(documentWith('Title')));
    const editor = office.open('n1');
    const undo = new Y.UndoManager(editor.text);
    await office.until(editor, 'saved');
    expect([editor.text.toString(), undo.canUndo()]).toEqual(['Title', false]);
  });
});

describe('failures', () => {
  const page = () => new Response('<h1>Log in</h1>', { headers: { 'content-type': 'text/html' } });

  test.each([
    [401, 'access-denied', 'answered 401'],
    [403, 'access-denied', 'answered 403'],
    [404, 'not-found', 'answered 404'],
    [410, 'not-found', 'answered 410'],
    [413, 'too-large', 'answered 413'],
    [503, 'save-failed', 'answered 503'],
    ['offline', 'save-failed', 'Failed to fetch'],
    ['hang', 'timeout', 'within 10 s'],
    [page, 'save-failed', '200 text/html'],
  ] as const)('Y53: %s is the error %s, until it ends', async (condition, code, text) => {
    const office = await Office.start({ nodes: 1 });
    office.condition = condition;
    const editor = office.open('n1');
    await office.until(editor, code);
    expect([editor.saving.status, editor.saving.error?.message]).toEqual([
      'error',
      expect.stringContaining(text),
    ]);
    office.condition = 'ok';
    await office.until(editor, 'saved');

    office.condition = condition;
    editor.type('text');
    await office.sim.run(60_000);
    office.condition = 'ok';
    await office.until(editor, 'saved');
    expect(editor.statuses).toEqual([code, 'saved', 'saving', code, 'saved']);
    expect(office.stored()).toBe('text');
  });

  test('Y53: after an outage, the keystrokes of a page that never saves show no error', async () => {
    const office = await Office.start();
    const [, author] = await office.openAll('n1', 'n2');
    office.condition = 'offline';
    author.type('a');
    await office.until(author, 'save-failed');

    office.conditions.set('n1', 'ok');
    await office.until(author, 'saved');
    author.statuses.length = 0;
    await typeFor(office, [author], 5000);
    expect(author.statuses).not.toContain('save-failed');
  });

  test('Y53: a leader that is logged out backs off, and does not flicker while others save', async () => {
    const office = await Office.start();
    const [leader, author] = await office.openAll('n1', 'n2');
    office.conditions.set('n1', 401);
    await typeFor(office, [author], 15_000);
    [leader.statuses.length, office.requests.length] = [0, 0];

    await typeFor(office, [author], 60_000);
    expect(leader.statuses).toEqual([]);
    expect(office.requests.filter(({ id }) => id === 'n1').length).toBeLessThanOrEqual(8);

    office.condition = 'offline';
    await typeFor(office, [author], 20_000);
    expect(leader.saving.status).toBe('error');
  });

  test('Y53: retries back off, however much is typed', async () => {
    const office = await Office.start({ nodes: 1 });
    const [editor] = await office.openAll('n1');
    office.condition = 503;
    office.requests.length = 0;
    await typeFor(office, [editor], 120_000);
    expect(office.requests.length).toBeLessThanOrEqual(17);
  });

  test.each([
    ['small', 10, 20_000],
    ['large', 100_000, 100_000],
  ])('Y53: a %s upload that is slow is not started again', async (_, length, ms) => {
    const office = await Office.start({ nodes: 1 });
    const [editor] = await office.openAll('n1');
    office.latencyMs = ms / 2;
    office.requests.length = 0;

    editor.type('x'.repeat(length));
    await office.sim.run(ms + 1100);
    expect(editor.statuses.slice(-2)).toEqual(['timeout', 'saved']);
    expect(office.requests).toHaveLength(1);
  });

  test.each([
    [{ 'retry-after': '40' }, 40_000],
    [
      { 'retry-after': 'Fri, 01 Jan 2010 00:00:40 GMT', date: 'Fri, 01 Jan 2010 00:00:00 GMT' },
      40_000,
    ],
    [{ 'retry-after': 'soon' }, 2000],
  ])('Y52: after a 503 with %j, the next request follows in %i ms', async (headers, ms) => {
    const office = await Office.start({ nodes: 1 });
    const [editor] = await office.openAll('n1');
    office.condition = () => new Response(null, { status: 503, headers });
    editor.type('a');
    await office.until(editor, 'save-failed');

    office.condition = 'ok';
    editor.type('b');
    expect(await office.untilStored('ab')).toBeCloseTo(ms, -2);
  });

  test('Y53: an attempt that was replaced does not report its late failure', async () => {
    const office = await Office.start({ nodes: 1 });
    const [editor] = await office.openAll('n1');
    office.condition = 'hang';
    editor.type('a');
    await office.until(editor, 'timeout');
    office.condition = 'ok';
    await office.outcomeOf(editor.saving.flush());

    editor.statuses.length = 0;
    await typeFor(office, [editor], 30_000);
    expect(editor.statuses).not.toContain('timeout');
  });

  test("Y53: a receipt that lacks this page's edit does not hide its error", async () => {
    const office = await Office.start();
    const [leader, author] = await office.openAll('n1', 'n2');
    office.conditions.set('n2', 401);
    office.cluster.intercept('n2', () => 'sent');
    author.statuses.length = 0;

    author.type('!');
    await typeFor(office, [leader], 10_000);
    expect(author.statuses).toEqual(['saving', 'access-denied']);
  });

  test('Y50: a receipt for text that the page lacks does not make it loaded', async () => {
    const office = await Office.start();
    office.conditions.set('n2', 'hang');
    const [leader, author] = [office.open('n1'), office.open('n2')];
    office.conditions.set('n1', 'hang');
    await office.sim.run(3000);

    const receipt = Y.snapshot(documentWith('Title'));
    leader.act(() => leader.provider.session.sendReceipt(receipt));
    await office.sim.run(100);
    expect([author.text.toString(), author.saving.status]).toEqual(['', 'loading']);
  });

  test('Y54: what the server has lost stays unsaved until it is stored again', async () => {
    const office = await Office.start({ nodes: 1 });
    const [editor] = await office.openAll('n1');
    editor.type('ab');
    await office.until(editor, 'saved');

    // The next poll shows the loss, and the request that would repair it fails.
    office.documents.clear();
    const count = office.requests.length;
    await office.sim.runUntil(() => office.requests.length === count + 2);
    office.condition = 503;
    await office.sim.run(1000);
    expect([office.stored(), editor.saving.status]).toEqual(['', 'error']);
  });

  test('Y53: an error is logged once if nobody listens', async () => {
    const office = await Office.start({ nodes: 1 });
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
    office.condition = 404;
    Object(office.open('n1').saving)._observers.clear();
    await office.sim.run(60_000);
    expect(warn.mock.calls).toEqual([['%s', expect.stringMatching(/not-found.*"notes".*404/)]]);
  });

  test('Y54: what the server has lost is saved again', async () => {
    const office = await Office.start({ nodes: 1 });
    const [editor] = await office.openAll('n1');
    editor.type('ab');
    await office.until(editor, 'saved');

    office.documents.clear();
    editor.type('c');
    await office.until(editor, 'saved');
    expect(office.stored()).toBe('abc');

    office.documents.clear();
    await office.untilStored('abc');
  });

  test('Y55: a truncated, echoed or useless reply is an error, and changes nothing', async () => {
    const office = await Office.start({ nodes: 1 });
    const [editor] = await office.openAll('n1');
    editor.type('text');
    const replies = [
      () => office.requests.at(-1)?.init.body as Uint8Array<ArrayBuffer>,
      // An empty document, and one that claims edits which it does not include.
      () => Uint8Array.of(2, 1, 0, 2, 0, 0),
      () => Uint8Array.of(2, 3, 1, 7, 9, 2, 0, 0),
      ...[0, 1, 2, 3, 4, 5].map((end) => () => Uint8Array.of(2, 1, 0, 2, 0, 0).slice(0, end)),
    ];

    for (const reply of replies) {
      office.condition = () => new Response(reply());
      expect(await office.outcomeOf(editor.saving.flush())).toBe('save-failed');
    }
    expect([editor.text.toString(), editor.statuses.at(-1)]).toEqual(['text', 'save-failed']);
  });

  test("Y55: a member's malformed receipt is a fault", async () => {
    const office = await Office.start();
    const [leader] = await office.openAll('n1');
    const receipt = encodeMessage({ type: 'receipt', snapshot: Uint8Array.of(200, 1) }, 1);
    office.cluster.sendRaw('n2', 'n1', encodeEnvelope('notes', receipt));
    await office.sim.run(100);
    expect(leader.faults).toMatchObject([{ code: 'malformed', member: 'n2' }]);
    expect(leader.saving.status).toBe('saved');
  });
});

describe('large documents', () => {
  test('Y54: a save uploads only what is new, and a receipt lists only that', async () => {
    const office = await Office.start();
    office.documents.set('notes', corrected(2500));
    const [, author] = await office.openAll('n1', 'n2');
    let largestBytes = 0;
    office.cluster.intercept('n1', ({ data }, send) => {
      largestBytes = Math.max(largestBytes, data.length);
      return send();
    });

    author.type('text');
    author.act(() => author.text.delete(100, 1));
    await office.until(author, 'saved');
    expect(office.stored()).toBe(author.text.toString());
    expect(Math.max(largestBytes, ...office.requests.map(({ bytes }) => bytes))).toBeLessThan(100);
  });

  test("Y54: a local copy that exceeds the endpoint's limit opens, and saves its edits", async () => {
    const office = await Office.start({ nodes: 1 });
    const doc = documentWith('x'.repeat(5000));
    office.documents.set('notes', Y.encodeStateAsUpdate(doc));
    office.maxBytes = 1000;
    doc.getText('text').insert(0, '!');

    const editor = office.open('n1', 'notes', doc);
    await office.until(editor, 'saved');
    expect([editor.statuses, office.stored()[0]]).toEqual([['saving', 'saved'], '!']);
  });

  test('Y54: deleting an oversized paste ends its error, although it could be undone', async () => {
    const office = await Office.start({ nodes: 1 });
    office.maxBytes = 10_000;
    const [editor] = await office.openAll('n1');
    const undo = new Y.UndoManager(editor.text, { captureTimeout: 0 });
    editor.type('x'.repeat(20_000));
    await office.until(editor, 'too-large');

    editor.act(() => editor.text.delete(1, 19_999));
    await office.until(editor, 'saved');
    expect([office.stored(), undo.canUndo()]).toEqual(['x', true]);
  });

  test('Y63: what is too large is retried once a minute, and promptly after a deletion', async () => {
    const office = await Office.start();
    const [author, ...others] = await office.openAll('n1', 'n2', 'n3');
    author.type('saved');
    await office.untilStored('saved');

    office.maxBytes = 1000;
    author.type('x'.repeat(2000));
    await office.sim.run(120_000);
    expect(author.saving.error?.message).toMatch(/answered 413.*too large.*Delete/);

    office.requests.length = 0;
    for (let second = 0; second < 300; second += 1) {
      author.type('x');
      await office.sim.run(1000);
    }
    expect(office.requests.length).toBeLessThanOrEqual(3 * 5);
    expect(office.stored()).toBe('saved');

    author.act(() => author.text.delete(6, 2299));
    expect(await office.untilStored('savedx')).toBeLessThan(8500);
    for (const editor of [author, ...others]) await office.until(editor, 'saved');
  });
});
