import { describe, expect, test } from 'vitest';
import type { State } from '../model.ts';
import { meet, type Person } from './people.ts';

/** Only the longest makes the sides work apart. In the others, calls merely wait. */
const OUTAGES_MS = [1000, 3000, 22_000];

/** What tells one person's edits of the card `design` from the other's. */
const ADA = { title: 'By Ada', x: -500, neighbor: 'build' };
const LEO = { title: 'By Leo', x: -900, neighbor: 'launch' };
type Own = typeof ADA;

const EDITS = {
  rename: {
    make: (person: Person, { title }: Own) => person.rename('design', title),
    isKept: ({ cards }: State, { title }: Own) => cards['design']?.title === title,
    notice: ({ title }: Own) => `Your title “${title}” was undone`,
  },
  move: {
    make: (person: Person, { x }: Own) => person.move('design', { x, y: 0 }),
    // A deleted card has no position to lose.
    isKept: ({ cards }: State, { x }: Own) => (cards['design']?.position.x ?? x) === x,
    notice: () => 'Your move was undone',
  },
  connect: {
    make: (person: Person, { neighbor }: Own) => person.connect(neighbor, 'design'),
    isKept: ({ edges }: State, { neighbor }: Own) => `${neighbor}>design` in edges,
    notice: () => 'to “Sketch it” was undone',
  },
  delete: {
    make: (person: Person) => person.remove('design'),
    isKept: ({ cards }: State) => !cards['design'],
    notice: () => 'Your deletion of “Sketch it” was undone',
  },
};
const NAMES = Object.keys(EDITS) as (keyof typeof EDITS)[];
/** The pairs that cannot both be kept, in alphabetical order. */
const CLASHES = ['rename rename', 'move move', 'delete rename', 'connect delete'];

describe.each(OUTAGES_MS)('when Leo is offline for %i ms', (outageMs) => {
  const pairs = NAMES.flatMap((ada) => NAMES.map((leo) => [ada, leo] as const));
  const stories = ['Ada', 'Leo'].flatMap((first) =>
    ['Ada', 'Leo'].map((busier) => ({ first, busier })),
  );

  describe.each(pairs)("Ada's %s and Leo's %s", (adaName, leoName) => {
    test.each(stories)(
      'are kept or reported, if $first is first and $busier is busier',
      async ({ first, busier }) => {
        const { sim, people, cutOff, settle } = await meet();
        const [ada, leo] = people;
        const sides = [
          { person: ada, own: ADA, edit: EDITS[adaName] },
          { person: leo, own: LEO, edit: EDITS[leoName] },
        ];

        cutOff(leo);
        for (const { person, own, edit } of first === 'Ada' ? sides : sides.toReversed()) {
          edit.make(person, own);
          await sim.run(300);
        }
        for (let count = 0; count < 5; count += 1) (busier === 'Ada' ? ada : leo).add('More');
        await sim.run(outageMs - 600);
        const board = await settle();

        for (const { person, own, edit } of sides) {
          const expected = edit.isKept(board, own)
            ? []
            : [expect.stringContaining(edit.notice(own))];
          expect(person.notices()).toEqual(expected);
        }
        expect(Object.values(board.cards).filter(({ title }) => title === 'More')).toHaveLength(5);
        for (const { source, target } of Object.values(board.edges)) {
          expect(Object.keys(board.cards)).toEqual(expect.arrayContaining([source, target]));
        }

        const losers = sides.filter(({ person }) => person.refused.length > 0);
        expect(losers).toHaveLength(CLASHES.includes([adaName, leoName].sort().join(' ')) ? 1 : 0);
        for (const { person, own, edit } of losers) {
          person.applyAnyway();
          expect([edit.isKept(await settle(), own), person.notices()]).toEqual([true, []]);
        }
      },
    );
  });

  /** Runs both people's edits during the outage. Ada does more, so Leo's calls arrive second. */
  async function apart(edit: (ada: Person, leo: Person) => void, world = meet()) {
    const { sim, people, cutOff, settle } = await world;
    const [ada, leo] = people;
    cutOff(leo);
    for (let count = 0; count < 8; count += 1) ada.add('More');
    edit(ada, leo);
    await sim.run(outageMs);
    return { ada, leo, board: await settle(), world };
  }

  test('he can move his own new card, although the merge gives it another spot', async () => {
    const { leo, board } = await apart((_, leo) => {
      leo.add('Mine');
      const id = Object.keys(leo.room.preview.cards).at(-1) as string;
      for (const x of [1, 2]) leo.move(id, { x, y: 700 });
    });
    const mine = Object.values(board.cards).find(({ title }) => title === 'Mine');
    expect([mine?.position, leo.notices()]).toEqual([{ x: 2, y: 700 }, []]);
  });

  test('the same edits on both sides cause no notice', async () => {
    const { ada, leo } = await apart((...both) => {
      for (const person of both) {
        person.rename('idea', 'Agreed');
        person.connect('design', 'build');
        person.remove('idea>build');
        person.remove('launch');
      }
    });
    expect([ada.notices(), leo.notices()]).toEqual([[], []]);
  });

  test('he is told of every refusal, and can restore a card with its title and arrow', async () => {
    const { leo, world } = await apart((ada, leo) => {
      ada.remove('design');
      leo.rename('design', 'By Leo');
      leo.connect('design', 'launch');
    });
    expect(leo.notices()).toEqual([
      'Your title “By Leo” was undone. Someone has deleted the card.',
      'Your arrow from “By Leo” to “Launch” was undone. One of its cards has been deleted.',
    ]);

    leo.applyAnyway();
    leo.applyAnyway();
    const { cards, edges } = await (await world).settle();
    expect(cards['design']).toEqual({ title: 'By Leo', position: { x: 0, y: 130 } });
    expect([Object.keys(edges).includes('design>launch'), leo.notices()]).toEqual([true, []]);
  });

  test.each(['rename', 'delete'] as const)(
    'a %s that he applies anyway is refused again if it misses another title',
    async (name) => {
      const { world } = await apart((ada, leo) => {
        ada.rename('design', 'Second');
        EDITS[name].make(leo, LEO);
      });
      const { leo, board } = await apart((ada, leo) => {
        ada.rename('design', 'Third');
        leo.applyAnyway();
      }, world);
      expect(board.cards['design']?.title).toBe('Third');
      expect(leo.notices()).toEqual([expect.stringContaining('“Third”')]);
    },
  );

  test('restoring a card keeps the title of someone who has restored it first', async () => {
    const { world } = await apart((ada, leo) => {
      ada.remove('design');
      leo.rename('design', 'By Leo');
    });
    const { leo, board } = await apart((ada, leo) => {
      void ada.actions.add({ id: 'design', title: 'By Ada', position: { x: 0, y: 130 } });
      leo.applyAnyway();
    }, world);
    expect(board.cards['design']?.title).toBe('By Ada');
    expect(leo.notices()).toEqual([expect.stringContaining('Your title “By Leo” was undone')]);
  });
});

test.each([0, 30, 61, -61])('two cards that are added %i px apart do not overlap', async (y) => {
  const CARD_HEIGHT = 62;
  const { people, settle } = await meet();
  const [ada, leo] = people;
  void ada.actions.add({ id: 'first', title: 'By Ada', position: { x: 900, y: 0 } });
  void leo.actions.add({ id: 'second', title: 'By Leo', position: { x: 900, y } });

  const { first, second } = (await settle()).cards;
  expect(Math.abs(first.position.y - second.position.y)).toBeGreaterThan(CARD_HEIGHT);
});

test('a card that is added on another moves one row down, despite rounding', async () => {
  const { people, settle } = await meet();
  const position = { x: 900, y: 56.2 };
  for (const id of ['first', 'second']) void people[0].actions.add({ id, title: id, position });

  expect((await settle()).cards['second']?.position.y).toBeCloseTo(128.2);
});
