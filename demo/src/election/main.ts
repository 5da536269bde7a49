import { site } from '#site';
import { ignoreDoubleClicks } from '../view/double-click.ts';
import { byId, setText } from '../view/element.ts';
import { Cluster, type Incident } from './cluster.ts';
import { drawLog, drawTimeline } from './history.ts';
import type { Election } from './member.ts';
import { drawStage } from './stage.ts';

const TICK_MS = 200;

const ELECTIONS = {
  oldest: 'The first to join leads, and one that steps down goes to the back of the line.',
  highest:
    'The highest id leads, but one that steps down or loses a split goes to the back of the line.',
  quorum: 'A quorum is a majority: a leader stops unless 3 of the 5 keep confirming it.',
};

// The choices are kept in the address, so that Back and a reload return to them.
const settings = byId<HTMLFormElement>('settings');
const query = new URLSearchParams(location.search);
for (const input of settings.querySelectorAll('input')) {
  if (query.get(input.name) === input.value) input.checked = true;
}
settings.addEventListener('change', () => {
  for (const [name, value] of new FormData(settings)) query.set(name, String(value));
  history.replaceState(history.state, '', `?${query}`);
});

await site.start();

let cluster = startCluster();
draw();
setInterval(tick, TICK_MS);

settings.addEventListener('change', () => {
  cluster.close();
  cluster = startCluster();
  draw();
});

ignoreDoubleClicks();
for (const button of byId('faults').children) {
  button.addEventListener('click', () => {
    if (button.id === 'split' && cluster.isSplit) cluster.end();
    else cluster.inject(button.id as Incident['kind']);
    draw();
  });
}

// All five members were frozen in the back/forward cache, which is no fault that the page explains.
addEventListener('pageshow', ({ persisted }) => persisted && location.reload());

function startCluster(): Cluster {
  const choices = new FormData(settings);
  const election = choices.get('election') as Election;
  const hasFence = choices.get('fence') === 'on';

  const log = hasFence ? 'The log rejects writes from older epochs.' : 'The log accepts any write.';
  setText(byId('rules'), `${ELECTIONS[election]} ${log}`);
  return new Cluster({ election, hasFence });
}

function draw(): void {
  drawStage(cluster);
  drawTimeline(cluster);
  drawLog(cluster.log);
}

function tick(): void {
  cluster.tick();
  // A member that has just resumed has yet to write, and the sentence would briefly leave that out.
  setTimeout(draw);
}
