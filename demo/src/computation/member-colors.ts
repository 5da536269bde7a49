/** Light enough for dark initials, and ordered so that the first few differ the most. */
export const PALETTE = [
  '#ff6b6b',
  '#3ecf6e',
  '#b98cff',
  '#f2d024',
  '#35d0e6',
  '#ff9a3c',
  '#ffb3de',
  '#4f8dff',
  '#c9ee8f',
  '#b08d6a',
];

/** For a member that has no color yet, or has left and lost it to a newcomer. */
export const NO_COLOR = '#8b8b95';

/** The ID of the member that has each color of the palette, in the palette's order. */
export type ColorOwners = readonly string[];

export function colorOf(owners: ColorOwners, member: string): string {
  return PALETTE[owners.indexOf(member)] ?? NO_COLOR;
}

/**
 * Gives each member its own color while the palette lasts. A member that has left keeps its color
 * until there is no unused one, because its tiles are still in the picture.
 *
 * @param authors - The member that computed each finished tile.
 */
export function assignColors(
  previous: ColorOwners,
  members: readonly string[],
  authors: readonly string[],
): ColorOwners {
  const countTiles = (member: string) => authors.filter((author) => author === member).length;
  const departed = previous
    .filter((owner) => !members.includes(owner))
    .sort((a, b) => countTiles(a) - countTiles(b));

  const owners = [...previous];
  for (const newcomer of members.filter((member) => !previous.includes(member))) {
    if (owners.length < PALETTE.length) {
      owners.push(newcomer);
    } else {
      const former = departed.shift();
      if (former) owners[owners.indexOf(former)] = newcomer;
    }
  }
  return owners;
}
