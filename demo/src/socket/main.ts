import { site } from '#site';
import { ignoreDoubleClicks } from '../view/double-click.ts';
import { Drawing } from '../view/drawing.ts';
import { byId } from '../view/element.ts';
import { Cluster, type Incident } from './cluster.ts';
import { claimNames } from './names.ts';
import { drawStage } from './stage.ts';

await site.start();

const names = await claimNames();
const drawing = new Drawing(() => drawStage(cluster));
const cluster = new Cluster(names, () => drawing.soon());
drawing.now();

ignoreDoubleClicks();
for (const button of byId('faults').querySelectorAll('button')) {
  button.addEventListener('click', () => {
    cluster.inject(button.value as Incident['cause']);
    drawing.now();
  });
}

// Workers get no lifecycle events, so those in a cached page could not leave the cluster properly.
// WebKit would even let them keep their locks.
addEventListener('pagehide', ({ persisted }) => {
  if (persisted) for (const member of cluster.members) member.stop();
});
addEventListener('pageshow', ({ persisted }) => persisted && location.reload());
