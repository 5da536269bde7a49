import { site } from '#site';
import { nameIn } from '../address.ts';
import { ignoreDoubleClicks } from '../view/double-click.ts';
import { Drawing } from '../view/drawing.ts';
import { byId, setText } from '../view/element.ts';
import { nameLinks } from '../view/masthead.ts';
import { showWayOut } from '../view/way-out.ts';
import { Pair } from './pair.ts';
import { drawStage } from './stage.ts';

declare global {
  /** Exposed for the console and for tests. */
  var doyenText: Pair;
}

await site.start();

addEventListener('hashchange', () => location.reload());

try {
  start(nameIn(new URL(location.href)));
} catch (error) {
  setText(byId('headline'), 'This tab could not join.');
  showWayOut(byId('detail'), error);
}

function start(user: string): void {
  const drawing = new Drawing(() => drawStage(pair));
  const pair = new Pair(user, () => drawing.soon());
  globalThis.doyenText = pair;
  drawing.now();
  nameLinks();
  ignoreDoubleClicks();

  byId('offline').addEventListener('click', () => pair.network.toggle());
  byId('close').addEventListener('click', () => pair.closeLeader());
  byId('restart').addEventListener('click', () => pair.restartServer());
  byId('faults').addEventListener('click', () => drawing.now());
  // A click leaves the focus in the editor, and a phone's keyboard open.
  byId('faults').addEventListener('mousedown', (event) => event.preventDefault());

  void pair.open();
}
