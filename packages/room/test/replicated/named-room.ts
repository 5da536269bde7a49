import { SERVER_ID } from '@doyen/core/internal';
import { simulate } from '@doyen/core/testing';
import { linkSiblingsLocally } from '../../../../test-support/simulated-links.ts';
import { MemoryJournals } from '../../../core/src/store/memory-journal.ts';
import { type ActionContext, replicated } from '../../src/replicated/index.ts';
import { instancePrefixOf } from '../../src/replicated/protocol/users.ts';
import { removeSignaling, requireLogins } from './logins.ts';
import { drive } from './room.ts';

export interface NamedRoomOptions {
  readonly seed?: number;
  /** The server's option. A test can change it before a deploy. */
  trustMembers?: boolean;
  /**
   * What pages pass to `joinRoom()`. They have no links to other devices unless `canMeet` is set
   * too.
   */
  readonly hasSignaling?: boolean;
  readonly canMeet?: boolean;
}

/**
 * A room whose server names every user except `guest`. Its state lists who has added what. The page
 * `ada/2` is a second tab on the device of `ada`.
 */
export function namedRoom(options: NamedRoomOptions = {}) {
  const { seed = 1, hasSignaling = false, canMeet = false } = options;
  const sim = simulate({ seed, nodes: 0 });
  sim.net.latency([20, 20]);
  const unlink = canMeet ? () => undefined : removeSignaling(sim, userOf);
  const disks: Record<string, MemoryJournals> = {};
  const diskMs: Record<string, number> = {};
  /** Every entry that an action has added on the server. */
  const executed = new Set<string>();
  /** The input of every run of `ignore()` and `touch()`, on any member. */
  const ignored: unknown[] = [];

  /** Opens or reloads a page, or deploys the server. */
  function open(
    id: string,
    { hasServer = true, hasPrefix = true, hasCopy = true, version = 0 } = {},
  ) {
    const isServer = id === SERVER_ID;
    const user = userOf(id);
    const prefix = hasPrefix && !isServer && { instancePrefix: instancePrefixOf(user) };
    const node = sim.ids.includes(id) ? sim.restart(id) : sim.add(id, { device: user, ...prefix });
    unlink();
    linkSiblingsLocally(node, userOf);
    if (hasSignaling && !isServer) node.engine.keepHeartbeats?.();
    if (isServer && !options.trustMembers)
      requireLogins(node, (page) => (page === 'guest' ? undefined : userOf(page)));
    const disk = (hasCopy && disks[user]) || new MemoryJournals();
    disks[user] = disk;
    const delay = () =>
      new Promise<void>((end) => node.engine.platform.alarm(end, diskMs[user] ?? 1));
    const journal = (key: string) => disk.open(key, (_, operation) => delay().then(operation));
    Object.defineProperty(node.engine, 'topology', { value: { ...node.engine.topology, journal } });
    const state = replicated(node, 'list', [] as string[], {
      ...(!isServer && { user }),
      ...(version > 0 && { version, migrate: (list: unknown) => list as string[] }),
      overwrite: ['touch'],
      actions: {
        ...REFUSALS,
        ignore: (_, input: unknown) => void ignored.push(input),
        touch: (_, input: unknown) => void ignored.push(input),
        add(list, item: string, { from, isTimer }: ActionContext) {
          const entry = `${isTimer ? 'timer of ' : ''}${from.user}: ${item}`;
          if (isServer) executed.add(entry);
          list.push(entry);
        },
        addLater: (_, item: string, call: ActionContext) => call.after(500, 'add', item),
        addIn: (_, ms: number, call: ActionContext) => call.after(ms, 'add', `after ${ms} ms`),
        pop: (list) => list.pop(),
        /** Sets timers that add the joined parts, and delete them again. */
        flash(_, parts: string[], call: ActionContext) {
          call.after(5000, 'join', parts);
          call.after(6000, 'pop');
        },
        join: (list, parts: string[]) => list.push(parts.join('')),
        read: (_, { bytes = 0 }: { bytes?: number; padding?: string }) => 'x'.repeat(bytes),
        echo: (_, input: unknown) => input,
        online: (_, __: undefined, call: ActionContext) => call.online,
      },
    });
    if (!isServer) state.openAsRoom({ isPublic: true, hasServer, hasSignaling });
    const undone: unknown[] = [];
    state.addEventListener('rollback', ({ calls, isTruncated }) =>
      undone.push(...calls.map(({ input }) => input), ...(isTruncated ? ['truncated'] : [])),
    );
    const add = (...items: string[]) =>
      drive(sim, Promise.all(items.map((item) => state.actions.add(item))));
    return Object.assign(state, { node, undone, add });
  }

  /** Returns a function that puts the server's storage back as it is now. */
  function backUp(): () => void {
    const logs = structuredClone(disks[SERVER_ID]?.logs ?? new Map());
    return () => {
      disks[SERVER_ID] = Object.assign(new MemoryJournals(), { logs });
    };
  }

  /** Everything on the disk of the server, or of a user. */
  const stored = (id = SERVER_ID): string =>
    [...(disks[id]?.logs.values() ?? [])]
      .flatMap(({ entries }) => entries.map(({ text }) => text))
      .join('');

  return { sim, open, backUp, stored, ignored, disks, diskMs, executed };
}

/** A {@link namedRoom} with its server and three pages, in which Ada has added `first`. */
export async function usedRoom(options: NamedRoomOptions = {}) {
  const world = namedRoom(options);
  const { sim, open } = world;
  const server = open(SERVER_ID);
  await sim.run(1000);
  const [ada, bob, cat] = [open('ada'), open('bob'), open('cat')];
  await ada.add('first');
  await sim.run(3000);
  return { ...world, server, ada, bob, cat };
}

/** The ways in which an action can turn a call down. */
const REFUSALS = {
  refuse(_: string[], __: unknown): void {
    throw new Error('Refused');
  },
  /** Repeats its input in its error, as validation libraries do. */
  quote(_: string[], input: unknown): void {
    const error = new RangeError(`Invalid: ${JSON.stringify(input)}`);
    throw Object.assign(error, { code: 'invalid', input });
  },
  claim(list: string[], item: string): void {
    if (list.includes(item)) throw new Error('Taken');
    list.push(item);
  },
  offer: (list: string[], item: string) => !list.includes(item) && list.push(item),
};

const userOf = (id: string): string => id.split('/')[0] as string;
