import { nameOf, shortId } from '../name.ts';
import { Drawing } from '../view/drawing.ts';
import { byId, setAttributes, setText } from '../view/element.ts';
import { nameLinks } from '../view/masthead.ts';
import { tabIcon } from '../view/tab-icon.ts';
import { FaultList } from './fault-list.ts';
import type { Replica } from './replica.ts';
import {
  hasEnded,
  headlineOf,
  hintOf,
  roleOf,
  type Situation,
  situationOf,
  tabsOf,
} from './situation.ts';
import { mountTextArea } from './text-area.ts';
import { WriterList } from './writer-list.ts';

/** Renders the editor page. */
export class EditorPage {
  readonly #writers = new WriterList(byId('writers'));
  readonly #faults = new FaultList(byId('complaints'));
  #replica: Replica | null = null;
  #problem: string | null = null;
  readonly #drawing = new Drawing(() => this.#draw());

  constructor() {
    nameLinks();
    byId('reload').addEventListener('click', () => location.reload());
  }

  show(replica: Replica): void {
    this.#replica = replica;
    mountTextArea(byId('text'), replica);
    replica.addEventListener('change', () => this.#drawing.soon());
    this.#drawing.now();
  }

  /** Shows why other browsers are unreachable. Pass `null` to clear the message. */
  showProblem(problem: string | null): void {
    this.#problem = problem;
    this.#drawing.now();
  }

  /** Shows why the document could not be opened. */
  showFailure(why: string): void {
    setText(byId('verdict'), 'This tab could not join.');
    setText(byId('hint'), why);
    setAttributes(byId('reload'), { hidden: false });
  }

  #draw(): void {
    const replica = this.#replica;
    if (!replica) return;
    const situation = situationOf(replica);
    drawState(situation, this.#problem);
    drawServer(situation);
    this.#writers.show(replica.node.members, situation.leader);
    this.#faults.show(replica.faults.all);
    setAttributes(byId('no-complaints'), { hidden: replica.faults.all.length > 0 });
  }
}

function drawState(situation: Situation, problem: string | null): void {
  const { self, leader, epoch } = situation;
  const leads = leader === self && !hasEnded(situation);
  setText(byId('verdict'), headlineOf(situation));
  setText(byId('hint'), hintOf(situation));
  setText(byId('problem'), problem ?? '');
  setText(byId('self'), `${nameOf(self)} ${shortId(self)}`);
  setText(byId('leader'), leader === null ? 'none' : `${nameOf(leader)} ${shortId(leader)}`);
  setText(byId('epoch'), String(epoch));
  setText(byId('role'), roleOf(situation));
  setText(byId('tab-count'), tabsOf(situation));
  setAttributes(byId('reload'), { hidden: !hasEnded(situation) });
  setAttributes(document.body, { class: leads ? 'editor leads' : 'editor' });
  document.title = `${leads ? '♛ ' : ''}${nameOf(self)} · epoch ${epoch} · Doyen editor`;
  setAttributes(byId('icon'), { href: tabIcon(self, leads) });
}

function drawServer(situation: Situation): void {
  const { status, isSynced, sockets, isUnanswered } = situation;
  setText(byId('sockets'), String(sockets ?? '?'));
  setText(byId('socket-noun'), `socket${sockets === 1 ? '' : 's'} for this document`);
  setText(
    byId('socket-source'),
    isUnanswered ? 'The server is not responding.' : 'Reported by the server every second.',
  );
  setText(byId('status'), status);
  setText(byId('synced'), isSynced ? 'synced' : 'not synced');
}
