// These count how often documents are loaded, and how many bytes and ranges are handled.
import { beforeEach, describe, expect, test, vi } from 'vitest';
import * as Y from 'yjs';
import { decodeBody, encodeBody, REPLY, REQUEST } from '../../src/autosave/body.ts';
import { union } from '../../src/base/edits.ts';
import { mergeSave } from '../../src/index.ts';
import { corrected, documentWith, Office } from './office.ts';

vi.mock('yjs', async (importOriginal) => {
  const actual = await importOriginal<typeof Y>();
  return {
    ...actual,
    applyUpdate: vi.fn(actual.applyUpdate),
    encodeStateAsUpdate: vi.fn(actual.encodeStateAsUpdate),
    mergeUpdates: vi.fn(actual.mergeUpdates),
  };
});
vi.mock('../../src/base/edits.ts', async (importOriginal) => {
  const actual = await importOriginal<{ union: typeof union }>();
  return { ...actual, union: vi.fn(actual.union) };
});

beforeEach(() => void vi.clearAllMocks());

const sum = (numbers: number[]) => numbers.reduce((total, each) => total + each, 0);

describe('mergeSave()', () => {
  const stored = corrected(500);

  test.each(['everything', 'nothing'])('Y61: a poll of a page that has %s loads nothing', (has) => {
    const stateVector =
      has === 'everything' ? Y.encodeStateVectorFromUpdate(stored) : Uint8Array.of(0);
    const merged = mergeSave(stored, encodeBody(REQUEST, { stateVector, update: NO_EDITS }));

    expect(Y.applyUpdate).not.toHaveBeenCalled();
    expect(decodeBody(REPLY, merged?.reply as Uint8Array).update).toEqual(
      Y.diffUpdate(stored, stateVector),
    );
  });

  test('Y61: a save of typed and deleted text loads the document once', () => {
    const doc = new Y.Doc();
    Y.applyUpdate(doc, stored);
    const stateVector = Y.encodeStateVector(doc);
    doc.getText('text').insert(3, 'a');
    doc.getText('text').delete(0, 1);
    const update = Y.encodeStateAsUpdate(doc, stateVector);

    vi.clearAllMocks();
    expect(mergeSave(stored, encodeBody(REQUEST, { stateVector, update }))?.isChanged).toBe(true);
    const applied = vi.mocked(Y.applyUpdate).mock.calls.map(([, bytes]) => bytes.length);
    expect(applied).toEqual([stored.length, update.length]);
  });

  test('Y61: a save encodes the whole document once', () => {
    const doc = documentWith('a');
    const request = { stateVector: Y.encodeStateVectorFromUpdate(stored) };
    const body = encodeBody(REQUEST, { ...request, update: Y.encodeStateAsUpdate(doc) });
    vi.clearAllMocks();

    expect(mergeSave(stored, body)?.isChanged).toBe(true);
    const { calls } = vi.mocked(Y.encodeStateAsUpdate).mock;
    expect(calls.filter(([, stateVector]) => !stateVector)).toHaveLength(1);
  });
});

describe('many transactions in one task', () => {
  const COUNT = 2000;

  test('Y2a: are merged a few at a time, and all arrive', async () => {
    const office = await Office.start({ nodes: 2 });
    const [author, reader] = await office.openAll('n1', 'n2');
    const onUpdate = vi.fn();
    reader.doc.on('update', onUpdate);
    author.act(() => {
      for (let at = 0; at < COUNT; at += 1) author.text.insert(0, `${at} `);
      for (let at = 0; at < COUNT; at += 1) author.text.delete(at, 1);
    });
    await office.sim.run(500);

    expect(reader.text.toString()).toBe(author.text.toString());
    expect(onUpdate).toHaveBeenCalledOnce();
    // The cost of `Y.mergeUpdates()` is the square of the number of its inputs.
    const costs = vi.mocked(Y.mergeUpdates).mock.calls.map(([{ length }]) => length ** 2);
    expect(sum(costs)).toBeLessThan(100 * COUNT);
  });

  test('Y58: are not each joined to all earlier deletions, and all are saved', async () => {
    const office = await Office.start({ nodes: 1 });
    const [editor] = await office.openAll('n1');
    editor.type('ab'.repeat(COUNT));
    await office.until(editor, 'saved');

    vi.clearAllMocks();
    editor.act(() => {
      for (let at = 0; at < COUNT; at += 1) editor.text.delete(at, 1);
    });
    const inputs = vi.mocked(union).mock.calls.flat();
    const rangeCount = sum(inputs.map(({ ds }) => [...ds.clients.values()].flat().length));
    expect(rangeCount).toBeGreaterThan(COUNT);
    expect(rangeCount).toBeLessThan(30 * COUNT);

    await office.until(editor, 'saved');
    expect(office.stored()).toBe('b'.repeat(COUNT));
  });
});

const NO_EDITS = Uint8Array.of(0, 0);
