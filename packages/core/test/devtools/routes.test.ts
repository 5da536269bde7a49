import { JSDOM } from 'jsdom';
import { expect, onTestFinished, test, vi } from 'vitest';
import { settled } from '../../../../test-support/simulated-cluster.ts';
import { NodeView } from '../../src/devtools/node-view.ts';

test('R24a: the panel shows the route and round-trip time to each member, and who is unreachable', async () => {
  const sim = await settled({ latencyMs: [20, 20] });
  sim.net.partition([['n3']]);
  await sim.run(30_000);
  sim.add('guest');
  for (const id of ['n2', 'n3']) sim.net.cut('guest', id);
  // Probes through relays start once the link has had 10 s to open (M23a).
  await sim.run(10_500);

  vi.stubGlobal('document', new JSDOM().window.document);
  const view = new NodeView(sim.node('guest'), (id) => id);
  onTestFinished(() => view.remove());
  view.refresh();
  const rows = [...view.root.querySelectorAll('tr')].map(({ cells }) =>
    [...cells].map(({ textContent }) => textContent).join(' | '),
  );
  expect(rows).toContain('n1 | direct link, 40 ms | leader');
  expect(rows).toContain('n2 | relayed by a member, 80 ms | follower');
  expect(rows).toContain('n3 | listed by signaling, no route');
});
