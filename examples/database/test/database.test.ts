import { afterAll, expect, it } from 'vitest';
import { serve } from '../../serve.mjs';
import { Tabs } from '../../tabs.ts';

const site = await serve('database', { port: 0 });
const tabs = await Tabs.launch(String(site.local[0]));
afterAll(async () => {
  await tabs.close();
  await site.close();
});

it('each note is stored exactly once when the leader’s tab closes during calls', async () => {
  const [first, second, third] = await tabs.open(3);
  const texts = Array.from({ length: 100 }, (_, index) => `note ${index}`);
  const added = second?.evaluate(
    (notes) => Promise.all(notes.map((text) => Reflect.get(globalThis, 'database').add({ text }))),
    texts,
  );
  await third?.waitForFunction(() => Reflect.get(globalThis, 'notes').value.length > 10);
  await first?.close();
  await added;
  const notes = () => third?.evaluate(() => Reflect.get(globalThis, 'notes').value);
  await expect.poll(notes).toHaveLength(texts.length);
  expect((await notes()).sort()).toEqual([...texts].sort());
});
