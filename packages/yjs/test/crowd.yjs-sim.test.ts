import { afterEach, expect, it } from 'vitest';
import * as Y from 'yjs';
import { Crowd } from '../../../test-support/crowd/crowd.ts';
import { doyenProvider } from '../src/index.ts';
import { enter, exit } from './virtual-platform.ts';

afterEach(exit);

it('Y2, Y3: 30 phones that open a document at once get every edit and cursor', async () => {
  const crowd = new Crowd({}, (node) => {
    const doc = new Y.Doc();
    const { awareness } = doyenProvider(doc, { node, room: 'notes' });
    awareness.setLocalState({ name: node.id });
    doc.getText().insert(0, 'x');
    return () => doc.getText().length === 30 && awareness.getStates().size === 30;
  });
  enter({
    ids: [],
    get now() {
      return crowd.scheduler.now;
    },
    sleep: (ms) => new Promise((resolve) => crowd.after(ms, resolve)),
  });
  crowd.open();
  await crowd.run(() => crowd.leaders.length === 1);
  crowd.arrive(29);
  const { ms, messages, terms } = await crowd.run(() => crowd.awake.every(({ app }) => app()));
  expect(terms).toBe(0);
  expect(messages).toBeLessThan(32_000);
  expect(ms).toBeLessThan(5000);
});
