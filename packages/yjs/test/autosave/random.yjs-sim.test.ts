import { SYSTEM_CLOCK } from '@doyen/core/internal';
import { expect, test, vi } from 'vitest';
import * as Y from 'yjs';
import { seeds } from '../../../../test-support/fault-schedules/schedule-count.ts';
import { type Condition, type Editor, Office } from './office.ts';

const ROOMS = ['one', 'two'];
const AFTER_DESTROY = '!';
const CONDITIONS: Condition[] = ['ok', 'ok', 'ok', 'offline', 'hang', 'lose-reply', 503];
const PAUSED_IN_A_REQUEST = [15_994_557, 15_994_761];

/** One opening of a document. Each edit is a character that no other edit uses. */
interface Visit {
  readonly editor: Editor;
  readonly typed: string[];
  readonly deleted: string[];
  state: 'open' | 'closed' | 'crashed';
}

/** People type, switch documents, crash and are cut off, while the endpoint fails and recovers. */
class Story {
  readonly visits: Visit[] = [];
  /** Each false `saved`. */
  readonly lies: string[] = [];
  readonly #office: Office;
  readonly #paused = new Set<string>();
  #nextCode = 0x4e00;

  constructor(office: Office) {
    this.#office = office;
  }

  async step(): Promise<void> {
    const office = this.#office;
    const { sim } = office;
    const id = pick(sim.ids);
    const visit = this.#openOn(id).length > 0 ? pick(this.#openOn(id)) : undefined;
    const roll = Math.random() * 100;

    if (this.#paused.delete(id)) sim.resume(id);
    else if (roll < 50 && visit) this.#type(visit);
    else if (roll < 68 && visit) this.#delete(visit);
    else if (roll < 78) this.#toggle(id, pick(ROOMS));
    else if (roll < 80) this.#crash(id);
    else if (roll < 83) this.#pause(id);
    else if (roll < 86) sim.net.cut(id, pick(sim.ids.filter((other) => other !== id)));
    else if (roll < 89) sim.net.heal();
    else if (roll < 93) office.condition = pick(CONDITIONS);
    else if (roll < 96) office.conditions.set(id, pick(CONDITIONS));
    else if (roll < 98) office.conditions.clear();
    else office.latencyMs = pick([5, 50, 2000]);

    await sim.run(Math.random() * 600);
    for (const each of this.visits) this.#check(each);
  }

  calm(): void {
    const office = this.#office;
    office.sim.net.heal();
    for (const id of this.#paused) office.sim.resume(id);
    office.conditions.clear();
    office.condition = 'ok';
    office.latencyMs = 20;
  }

  /** Returns the edits of a visit that the server lacks. */
  missing({ editor, typed, deleted }: Visit): string[] {
    const bytes = this.#office.documents.get(editor.provider.room);
    const text = this.#office.stored(editor.provider.room);
    const clocks = bytes ? Y.decodeStateVector(Y.encodeStateVectorFromUpdate(bytes)) : undefined;
    // Somebody else may have deleted a character, so insertions are counted instead of looked up.
    const unsaved = typed.slice(clocks?.get(editor.doc.clientID) ?? 0);
    return [...unsaved, ...deleted.filter((character) => text.includes(character))];
  }

  #check(visit: Visit): void {
    if (visit.state !== 'open' || visit.editor.saving.status !== 'saved') return;
    const missing = this.missing(visit);
    if (missing.length > 0) this.lies.push(`${visit.editor.id} at ${this.#office.sim.now}`);
  }

  #openOn(id: string): Visit[] {
    return this.visits.filter(({ editor, state }) => editor.id === id && state === 'open');
  }

  #toggle(id: string, room: string): void {
    const open = this.#openOn(id).find(({ editor }) => editor.provider.room === room);
    if (open) {
      open.state = 'closed';
      this.#close(open.editor);
      return;
    }

    const editor = this.#office.open(id, room);
    const visit: Visit = { editor, typed: [], deleted: [], state: 'open' };
    editor.saving.on('status', () => this.#check(visit));
    this.visits.push(visit);
  }

  /** An application may go on to empty its editor, and to show something else in it. */
  #close({ act, doc, provider, saving, text }: Editor): void {
    act(() => {
      if (Math.random() < 0.5) {
        saving.destroy();
        provider.destroy();
        text.delete(0, text.length);
        text.insert(0, AFTER_DESTROY);
      }
      doc.destroy();
    });
  }

  #type({ editor, typed }: Visit): void {
    const character = String.fromCharCode(this.#nextCode++);
    const index = Math.floor(Math.random() * (editor.text.length + 1));
    editor.act(() => editor.text.insert(index, character));
    typed.push(character);
  }

  #delete({ editor, deleted }: Visit): void {
    if (editor.text.length === 0) return;
    const index = Math.floor(Math.random() * editor.text.length);
    const character = editor.text.toString().charAt(index);
    editor.act(() => editor.text.delete(index, 1));
    deleted.push(character);
  }

  #crash(id: string): void {
    for (const visit of this.visits) if (visit.editor.id === id) visit.state = 'crashed';
    this.#office.sim.restart(id);
  }

  #pause(id: string): void {
    this.#paused.add(id);
    this.#office.sim.pause(id);
  }
}

function pick<Item>(items: readonly Item[]): Item {
  return items[Math.floor(Math.random() * items.length)] as Item;
}

test.each([...seeds(24), ...PAUSED_IN_A_REQUEST])(
  'Y50, Y57: saved is true, and edits survive faults (seed %d)',
  async (seed) => {
    const office = await Office.start({ seed, nodes: 2 + (seed % 3) });
    vi.spyOn(console, 'warn').mockImplementation(() => undefined);
    // After a pause, a request's deadline continues in a new task, which must run in virtual time.
    vi.spyOn(SYSTEM_CLOCK, 'nextTask').mockImplementation((task) => void setTimeout(task));
    const story = new Story(office);

    for (let count = 0; count < 400; count += 1) await story.step();
    story.calm();
    // A request that hangs is given up after 30 s, and the next one follows within 11 s.
    await office.sim.run(45_000);

    const survivors = story.visits.filter(({ state }) => state !== 'crashed');
    const open = survivors.filter(({ state }) => state === 'open');
    expect(story.lies).toEqual([]);
    expect(survivors.flatMap((visit) => story.missing(visit))).toEqual([]);

    // The server has deleted nothing but what somebody deleted in an open document.
    const stored = ROOMS.map((room) => office.stored(room)).join('');
    const deleted = story.visits.flatMap((visit) => visit.deleted);
    const kept = survivors.flatMap(({ typed }) => typed).filter((each) => !deleted.includes(each));
    expect(kept.filter((character) => !stored.includes(character))).toEqual([]);
    expect(stored).not.toContain(AFTER_DESTROY);
    expect(open.filter(({ editor }) => editor.saving.status !== 'saved')).toEqual([]);
  },
);
