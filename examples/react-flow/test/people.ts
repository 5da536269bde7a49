// People who edit one board in the simulator, with the inputs and the list that its page has.
import { simulate } from '@doyen/core/testing';
import type { RolledBackCall } from '@doyen/room';
import { replicated } from '@doyen/room/replicated';
import { expect } from 'vitest';
import { definition } from '../definition.ts';
import { contentOf, type Point, sample } from '../model.ts';
import { explainRefusal } from '../refusal.ts';
import { reportRejections, reportRollbacks } from '../undone.ts';

export type Person = ReturnType<typeof personOn>;

/** Resolves once everyone has the sample board. */
export async function meet(count = 2, seed = 1) {
  const sim = simulate({ seed, nodes: count });
  const people = sim.ids.map((id) => personOn(sim.node(id)));
  void people[0]?.actions.seed(sample);
  await sim.runUntil(() => people.every(({ room }) => room.value.isSeeded));
  await sim.run(2000);

  /** Ends any outage, and returns the board on which everyone then agrees. */
  async function settle() {
    sim.net.heal();
    await sim.run(15_000);
    const { value } = (people[0] as Person).room;
    for (const { room } of people) expect([room.value, room.pending]).toEqual([value, 0]);
    return value;
  }

  const cutOff = ({ id }: Person) => sim.net.partition([[id]]);
  return { sim, people: people as [Person, Person, ...Person[]], cutOff, settle };
}

function personOn(node: Parameters<typeof replicated>[0]) {
  const { initial, ...options } = definition;
  const room = replicated(node, 'board', initial, options);
  const refused: RolledBackCall[] = [];
  const report = (call: RolledBackCall) => void refused.push(call);
  reportRollbacks(room, report);
  const actions = reportRejections(room.actions, report);
  const cardOf = (id: string) => room.preview.cards[id];

  return {
    id: node.id,
    room,
    actions,
    refused,
    notices: () => refused.map((call) => explainRefusal(call, room.preview).text),
    /** Takes the oldest refusal from the list, and presses its button. */
    applyAnyway: () =>
      explainRefusal(refused.shift() as RolledBackCall, room.preview).anyway?.apply(actions),
    add: (title: string) => void actions.add({ title, position: { x: 900, y: 0 } }),
    rename: (id: string, title: string) =>
      void actions.rename({ id, title, was: cardOf(id)?.title, position: cardOf(id)?.position }),
    move: (id: string, to: Point) =>
      void actions.move({ [id]: { ...to, after: cardOf(id)?.lastMove ?? '' } }),
    connect: (source: string, target: string) =>
      void actions.connect({
        source,
        target,
        seen: contentOf(room.preview, [source, target]).cards,
      }),
    remove: (id: string) => void actions.remove(contentOf(room.preview, [id])),
  };
}
