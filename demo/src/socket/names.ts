const NAMES = [
  ['Ada', 'Bob', 'Eve'],
  ['Kai', 'Liv', 'Max'],
  ['Ned', 'Pia', 'Raj'],
  ['Sam', 'Uma', 'Zoe'],
] as const;
const MAX_TABS = 100;

/** The names of the members in a browser's nth tab. */
export function namesOf(tab: number): string[] {
  const round = Math.floor(tab / NAMES.length);
  return (NAMES[tab % NAMES.length] ?? NAMES[0]).map((name) => (round ? name + (round + 1) : name));
}

/** Takes the names of `?tab=N`, or the next ones that no other tab has. That needs Web Locks. */
export async function claimNames(): Promise<string[]> {
  const wanted = Number(new URLSearchParams(location.search).get('tab'));
  const first = Number.isInteger(wanted) && wanted > 0 && wanted < MAX_TABS ? wanted : 0;

  for (let tab = first; navigator.locks && tab < MAX_TABS; tab += 1) {
    if (await claim(`socket-demo/names/${tab}`)) return namesOf(tab);
  }
  return namesOf(first);
}

/** Holds a lock until the page closes, if it is free. */
function claim(name: string): Promise<boolean> {
  return new Promise((resolve) => {
    const hold = (lock: Lock | null) => {
      resolve(lock !== null);
      return lock && new Promise(() => undefined);
    };
    // Blocked storage denies every lock.
    navigator.locks.request(name, { ifAvailable: true }, hold).catch(() => resolve(false));
  });
}
