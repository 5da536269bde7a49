// Each editor has a numbered seat, which gives it a name and a color that no other editor has.
import type { DoyenNode, Member } from '@doyen/core';

const NAMES = ['Ada', 'Leo', 'Mia', 'Sam', 'Ivy', 'Max', 'Zoe', 'Ben'];
const VIOLET_HUE = 295;
const GOLDEN_ANGLE = 137.5;

/** Returns the awareness `user` field that y-codemirror.next expects. */
export function userAt(seat: number): Record<'name' | 'color' | 'colorLight', string> {
  const hue = VIOLET_HUE - seat * GOLDEN_ANGLE;
  const name = NAMES[seat] ?? `Guest ${seat + 1}`;

  // An older browser would ignore the colors below, and show no cursors.
  if (globalThis.CSS?.supports('color', 'light-dark(red, red)') === false) {
    return { name, color: `hsl(${hue} 60% 45%)`, colorLight: `hsl(${hue} 60% 45% / 28%)` };
  }

  return {
    name,
    // At these lightnesses, every hue contrasts with the page.
    color: `light-dark(oklch(47% 0.15 ${hue}), oklch(78% 0.12 ${hue}))`,
    colorLight: `oklch(65% 0.16 ${hue} / 28%)`,
  };
}

/** What an editor tells the others about itself. */
export interface Presence {
  readonly seat: number;
  /** The name of its open note. */
  readonly note: string | null;
  readonly isLeader: boolean;
  readonly sockets: number;
}

/** A member that has only just joined has none yet. */
export function presenceOf({ meta }: Member): Presence | undefined {
  return (meta ?? undefined) as Presence | undefined;
}

/**
 * Returns the first seat from `wanted` on that no older member has. The editor's former nodes do
 * not count: without Web Locks, one whose goodbye was lost stays in the roster for a while.
 */
export function freeSeat(node: DoyenNode, wanted: number, formerIds: readonly string[]): number {
  const byAge = node.members
    .filter(({ id }) => !formerIds.includes(id))
    .sort((a, b) => a.startedAt - b.startedAt);
  const rank = byAge.findIndex(({ id }) => id === node.id);
  const taken = byAge.slice(0, Math.max(rank, 0)).map((member) => presenceOf(member)?.seat);

  // Left editors have even seats and right ones have odd seats, so a page's two never compete.
  let seat = wanted;
  while (taken.includes(seat)) seat += 2;
  return seat;
}

export function nameOf({ seat }: Presence): string {
  return userAt(seat).name;
}

export function holdingOf({ sockets }: Presence): string {
  return sockets === 1 ? 'holds the socket' : `holds ${sockets} sockets`;
}
