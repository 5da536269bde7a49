// Every pair of edits is also played in examples/react-flow/test/edits.sim.test.ts.
import { samples } from '../../test-support/formats/samples.ts';
import { expectAccessible } from './accessibility.ts';
import {
  agree,
  card,
  click,
  connect,
  expectCardsInSight,
  hold,
  layout,
  move,
  notices,
  place,
  remove,
  rename,
  shows,
  test,
  type,
} from './board-tab.ts';
import { expectToFitPhone } from './layout.ts';
import { expect } from './tabs.ts';

/** An IndexedDB database with one object store, as the frozen samples have it. */
interface Database {
  name: string;
  version: number;
  store: string;
  autoIncrement: boolean;
  rows: [key: string | number, value: unknown][];
}

/** Runs in a page. */
async function restore({ name, version, store, autoIncrement, rows }: Database): Promise<void> {
  const request = indexedDB.open(name, version);
  request.onupgradeneeded = () => {
    const created = request.result.createObjectStore(store, { autoIncrement });
    for (const [key, value] of rows) created.put(value, key);
  };
  await new Promise((resolve) => request.addEventListener('success', resolve));
  request.result.close();
}

test('offline edits merge, and no edge outlives its card', async ({ join }) => {
  const [ada, bob] = [await join('Ada'), await join('Bob')];
  for (const [title, x] of [
    ['Left', 200],
    ['Right', 950],
  ] as const) {
    await click(ada, 'Add a card');
    await rename(ada, 'New card', title);
    await move(ada, title, x, 540);
  }
  await shows(ada, 'Saved');
  await agree(ada, bob);
  await click(bob, 'Go offline');

  const sketch = await move(ada, 'Sketch', 250, 380);
  await rename(ada, 'Sketch', 'Drawn by Ada');
  const build = await move(bob, 'Build', 850, 380);
  await rename(bob, 'Build', 'Built by Bob');
  // Each connects the card that the other deletes, so the side that is replayed loses both edits.
  for (const [page, x, connected, deleted] of [
    [ada, 450, 'Left', 'Right'],
    [bob, 700, 'Right', 'Left'],
  ] as const) {
    await rename(page, 'Pitch', `Pitch ${x}`);
    await move(page, 'Pitch', x, 250);
    await remove(page, deleted);
    await connect(page, 'Pitch', connected);
    await click(page, 'Add a card');
  }
  // Once both have saved, each has been a host. Until then, calls would merely be delivered late.
  for (const page of [ada, bob]) await shows(page, '6 cards, 4 arrows · Saved');

  await click(bob, 'Go back online');
  for (const page of [ada, bob]) {
    // Counted from the state, because React Flow would not draw a dangling edge.
    await shows(page, '7 cards, 4 arrows · Saved · Connected');
    await expect(card(page, 'New card')).toHaveCount(2);
    const [one, other] = await Promise.all(
      [0, 1].map((index) => card(page, 'New card').nth(index).boundingBox()),
    );
    const distance = Math.hypot(
      Number(one?.x) - Number(other?.x),
      Number(one?.y) - Number(other?.y),
    );
    expect(distance).toBeGreaterThan(Number(one?.height));
    expect(await layout(page)).toEqual(
      expect.arrayContaining([`Drawn by Ada ${sketch}`, `Built by Bob ${build}`]),
    );
  }
  await agree(ada, bob);

  const isAdaKept = (await card(ada, 'Pitch').textContent()) === 'Pitch 450';
  const [kept, replayed] = isAdaKept ? [ada, bob] : [bob, ada];
  await expect(notices(replayed)).toHaveText([
    /^Your title “Pitch \d+” was undone/,
    /^Your move was undone/,
    /^Your deletion of “(Left|Right)” was undone/,
    /^Your arrow from “Pitch \d+” to “(Left|Right)” was undone/,
  ]);
  await expect(kept.getByRole('alert')).toBeEmpty();

  for (const label of ['Rename anyway', 'Move anyway', 'Delete anyway', 'Restore and connect']) {
    await click(replayed, label);
  }
  for (const title of isAdaKept ? ['Pitch 700', 'Right'] : ['Pitch 450', 'Left']) {
    await expect(card(kept, title)).toHaveCount(1);
  }
  await shows(kept, '7 cards, 4 arrows · Saved · Connected');
  await agree(ada, bob);
  await expect(replayed.getByRole('alert')).toBeEmpty();
});

test('each edit that is refused after a short outage is shown, and hides no card', async ({
  device,
  home,
}) => {
  const ada = await device();
  const leo = ada.frameLocator('iframe');
  await ada.setViewportSize({ width: 1366, height: 768 });
  await ada.goto(home);
  await shows(leo, 'Saved · Connected');
  await connect(ada, 'Sketch', 'Sketch');

  await click(leo, 'Go offline');
  await remove(leo, 'Launch');
  await rename(leo, 'Pitch', 'By Leo');
  await remove(leo, 'Sketch');
  await rename(ada, 'Launch', 'Shipped');
  await rename(ada, 'Pitch', 'By Ada');
  await remove(ada, 'Sketch');
  // Ada has more calls, so hers come first whether Leo's have only waited or are replayed.
  for (const title of ['Built', 'Built well']) await rename(ada, 'Buil', title);
  await shows(ada, '3 cards, 2 arrows · Saved');
  await click(leo, 'Go back online');

  // Neither is warned about the card that both have deleted.
  await expect(notices(leo)).toHaveText([
    'Your deletion of “Launch” was undone. A title has changed to “Shipped”.',
    'Your title “By Leo” was undone. Someone has named the card “By Ada”.',
  ]);
  await shows(leo, '3 cards, 2 arrows · Saved · Connected');
  await agree(ada, leo);
  await expect(ada.getByRole('alert')).toBeEmpty();
  await expectCardsInSight(leo);

  // Another edit clears the error of useRoom(), but not the list.
  await rename(leo, 'Built', 'Done');
  await expect(card(ada, 'Done')).toHaveCount(1);
  await leo.getByRole('button', { name: 'Dismiss' }).first().click();
  await click(leo, 'Rename anyway');
  await expect(card(ada, 'By Leo')).toHaveCount(1);
  await expect(card(ada, 'Shipped')).toHaveCount(1);
  await expect(leo.getByRole('alert')).toBeEmpty();
});

test('online, a change during typing or a drag is not overwritten, and no text is lost', async ({
  join,
}) => {
  const [ada, leo] = [await join('Ada'), await join('Leo')];
  /** A field or a drag hides Leo's change from Ada, so she waits for a later one. */
  let count = 0;
  const catchUp = async () => {
    await rename(leo, 'Build', `Build ${++count}`);
    await expect(card(ada, `Build ${count}`)).toHaveCount(1);
  };

  await type(ada, 'Pitch', 'By');
  await rename(leo, 'Pitch', 'By Leo');
  await catchUp();
  await ada.keyboard.type(' Ada');
  await ada.keyboard.press('Enter');
  await expect(notices(ada)).toHaveText([/^Your title “By Ada” was undone.*“By Leo”/]);
  await expect(card(ada, 'By Leo')).toHaveCount(1);
  await click(ada, 'Rename anyway');
  await expect(card(leo, 'By Ada')).toHaveCount(1);

  await card(leo, 'Launch').click();
  await hold(ada, 'Launch', 800, 500);
  await expect(leo.locator('[data-holder=Ada]')).toHaveText('Launch');
  await leo.keyboard.press('ArrowDown');
  await catchUp();
  await ada.mouse.up();
  await expect(notices(ada)).toHaveText([/^Your move was undone/]);
  await click(ada, 'Dismiss');

  const before = await place(card(ada, 'Sketch'));
  await type(ada, 'Sketch', 'Half a thought');
  await remove(leo, 'Sketch');
  await expect(notices(ada)).toHaveText([
    'Your title “Half a thought” was undone. Someone has deleted the card.',
  ]);
  await expectAccessible(ada);
  await expectToFitPhone(ada);
  await click(ada, 'Restore the card');
  await expect.poll(() => place(card(leo, 'Half a thought'))).toBe(before);
  for (const page of [ada, leo]) await expect(page.getByRole('alert')).toBeEmpty();
});

test('refusals outlive a reload and are answered one by one, and returning cards are unselected', async ({
  device,
  home,
}) => {
  const ada = await device();
  const leo = ada.frameLocator('iframe');
  await ada.setViewportSize({ width: 1366, height: 768 });
  await ada.goto(home);
  await shows(leo, 'Saved · Connected');

  await click(leo, 'Go offline');
  await remove(leo, 'Launch');
  await remove(leo, 'Sketch');
  await rename(leo, 'Pitch', 'By Leo');
  // Ada has more calls, so hers come first whether Leo's have only waited or are replayed.
  await rename(ada, 'Launch', 'Shipped');
  await rename(ada, 'Sketch', 'Drawn');
  for (const title of ['Pitched', 'Pitched well']) await rename(ada, 'Pitch', title);
  await click(leo, 'Go back online');
  await expect(notices(leo)).toHaveCount(3);
  await expect(leo.getByRole('alert')).toContainText('3 notices');
  await expect(notices(leo).last()).toBeInViewport({ ratio: 0.99 });
  await expect(leo.getByRole('button', { name: 'Undo delete' })).toBeDisabled();

  // Cards that have come back do not join a later selection.
  await remove(leo, 'Drawn');
  await expect(card(leo, 'Drawn')).toHaveCount(0);
  await shows(leo, '3 cards, 2 arrows · Saved');

  await ada.reload();
  await leo.getByRole('button', { name: 'Dismiss' }).first().dblclick({ delay: 60 });
  await expect(notices(leo)).toHaveText([/^Your deletion of “Sketch it”/, /^Your title “By Leo”/]);
  await expect(ada.getByRole('alert')).toBeEmpty();
  await click(leo, 'Rename anyway');
  await click(leo, 'Undo delete');
  for (const title of ['By Leo', 'Drawn']) await expect(card(ada, title)).toHaveCount(1);
  await shows(ada, '4 cards, 3 arrows');
});

test('a board that 0.4 stored opens whole, with its unsent edits', async ({ device, home }) => {
  const open = async (sample: string) => {
    const page = await device();
    await page.goto(new URL('/network', home).href);
    for (const database of samples<Database>(sample)) await page.evaluate(restore, database);
    await page.goto(`${home}#room=Y9Bzg-nw_K6jR9YxCoGLJoeLiGTlEAp3ZUeRoRaSoQA`);
    return page;
  };
  const leosCards = [
    'Added unsent translate(-200px, 260px)',
    'Built unsent translate(400px, 140px)',
    'Launch translate(130px, 260px)',
    'Sketched apart translate(5px, 130px)',
  ];

  const leo = await open('0.4/board-leo');
  await shows(leo, '5 cards, 5 arrows');
  await expect.poll(() => layout(leo)).toEqual(expect.arrayContaining(leosCards));

  // Ada has done more, so all of Leo's edits run again, with their old inputs.
  const ada = await open('0.4/board-ada');
  for (const page of [ada, leo]) {
    await expect
      .poll(() => layout(page))
      .toEqual([...leosCards, 'Pitched by Ada translate(195px, 0px)'].sort());
    await shows(page, '5 cards, 5 arrows · Saved · Connected');
    await expect(page.getByRole('alert')).toBeEmpty();
  }

  await card(leo, 'Pitched').click();
  await leo.keyboard.press('ArrowDown');
  await expect.poll(() => place(card(ada, 'Pitched'))).toBe('translate(195px, 5px)');
});
