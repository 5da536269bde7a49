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

/** Takes names that no other tab has. Without Web Locks, `?tab=N` in the address decides. */
export async function claimNames(): Promise<string[]> {
  for (let tab = 0; navigator.locks && tab < MAX_TABS; tab += 1) {
    if (await claim(`socket-demo/names/${tab}`)) return namesOf(tab);
  }

  const tab = Number(new URLSearchParams(location.search).get('tab'));
  return namesOf(Number.isInteger(tab) && tab > 0 && tab < MAX_TABS ? tab : 0);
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
