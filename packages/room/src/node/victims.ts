import { heaviest, sum } from '../server/shares.ts';

/** A room that is open or opening. */
export interface Occupant {
  readonly principal: string;
  readonly bytes: number;
  readonly isOpen: boolean;
  readonly isVacant: boolean;
}

export interface Shortage {
  readonly excessBytes: number;
  /** What all rooms together may take. */
  readonly limit: number;
  /** The principal whose room has just grown or arrived, if there is one. */
  readonly cause: string | undefined;
}

/**
 * Returns the rooms that a server should close next (D52). That is at least one room, but may free
 * too little.
 *
 * @param rooms - Oldest first.
 */
export function selectVictims<Room extends Occupant>(
  rooms: readonly Room[],
  { excessBytes, limit, cause }: Shortage,
): Room[] {
  // A room that is opening counts double, or two similar rooms would keep replacing each other.
  const top = heaviest(rooms, ({ bytes, isOpen }) => (isOpen ? bytes : 2 * bytes)) as Room;
  const own = rooms.filter(({ principal }) => principal === top.principal);
  const fairBytes = MAX_FAIR_SHARE * limit;
  const isUnfair = sum(own, ({ bytes }) => bytes) > fairBytes;

  // A user who keeps growing must not close everyone else's rooms before their timers have fired.
  const vacant = selectVacant(isUnfair && top.principal === cause ? own : rooms, excessBytes);
  if (vacant.length > 0) return vacant;
  // A principal with many small rooms can be a whole school, whose heaviest is not to blame.
  if (top.bytes > fairBytes) return [top];

  // Closing simply the newest would let one large write close many small rooms.
  const candidates = isUnfair ? own : rooms;
  const newest = candidates.findLast(({ bytes }) => bytes >= excessBytes);
  return newest ? [newest] : takeUntil([...candidates].reverse(), excessBytes);
}

/** Returns as few rooms without visitors as free `excessBytes`, or else all of them. */
export function selectVacant<Room extends Occupant>(
  rooms: readonly Room[],
  excessBytes: number,
): Room[] {
  const vacant = rooms.filter(({ isVacant }) => isVacant).sort((a, b) => b.bytes - a.bytes);
  return takeUntil(vacant, excessBytes);
}

function takeUntil<Room extends Occupant>(rooms: readonly Room[], excessBytes: number): Room[] {
  const taken: Room[] = [];
  let freedBytes = 0;
  for (const room of rooms) {
    if (freedBytes >= excessBytes) break;
    taken.push(room);
    freedBytes += room.bytes;
  }
  return taken;
}

/** A principal whose rooms take more than this part of the limit gives way to all others. */
const MAX_FAIR_SHARE = 1 / 8;
