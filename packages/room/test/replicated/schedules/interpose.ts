// Puts faulty disks, links and elections between a node and its replicated state.

import { type Feature, REPLICATION_CHANNEL, SERVER_ID } from '@doyen/core/internal';
import type { SimNode } from '@doyen/core/testing';
import { type JournalDisk, MemoryJournals } from '../../../../core/src/store/memory-journal.ts';
import type { Message } from '../../../src/replicated/protocol/messages.ts';
import type { World } from './world.ts';

/** Returns the node to pass to `replicated()`. */
export function interpose(world: World, node: SimNode): SimNode {
  replaceDisk(world, node);
  if (world.has('selective') || world.trace) interceptMessages(world, node);
  return world.has('lying') ? withLyingElection(world, node) : node;
}

/** An operation can be slow, and can fail or be cut short by a crash before or after its effect. */
function replaceDisk(world: World, node: SimNode): void {
  const { topology } = node.engine;
  const place = topology.kind === 'tabs' ? 'browser' : (topology.device ?? node.id);
  const journals = world.disks.get(place) ?? new MemoryJournals();
  world.disks.set(place, journals);
  const canFail = !world.has('server') || node.id === SERVER_ID;
  const access = async (ms: number) => {
    await new Promise<void>((resolve) => world.later(node, ms, resolve));
    if (canFail && world.areDisksFailing && world.chance(0.15)) throw new Error('The disk failed.');
  };
  const disk: JournalDisk = async (_kind, operation) => {
    const isSlow = !world.script && world.chance(0.03);
    if (isSlow) world.slowPages.add(node.instance);
    await access(isSlow ? world.between(50, 600) : world.between(1, 6)).finally(
      () => isSlow && world.slowPages.delete(node.instance),
    );
    const result = operation();
    await access(1);
    return result;
  };
  const journal = (key: string) => journals.open(key, disk);
  const storage = topology.kind === 'quorum' ? { store: { journal } } : { journal };
  Object.defineProperty(node.engine, 'topology', { value: { ...topology, ...storage } });
}

/** Ordinary faults hit all messages alike, which rarely leaves a step half accepted. */
function interceptMessages(world: World, node: SimNode): void {
  const { engine, id } = node;
  const { sim } = world;
  const send = engine.send.bind(engine);
  const fates = new Map<string, { fate: 'sent' | 'late' | 'lost'; until: number }>();
  const fateOf = (to: string | null, type: Message['type']) => {
    if (world.phase !== 'faulty' || !world.has('selective')) return 'sent';
    if (world.script) return world.script.isLost(id, to, type) ? 'lost' : 'sent';
    // A promise has to survive a restart that follows it immediately.
    if (type === 'promise' && world.has('lying') && world.chance(0.1))
      world.later(node, 30, () => sim.restart(id));
    const known = fates.get(`${to} ${type}`);
    if (known && sim.now < known.until) return known.fate;
    const isLost = world.chance(type === 'accept' ? 0.25 : 0.1);
    const fate = isLost ? 'lost' : world.pick(['sent', 'sent', 'sent', 'late']);
    const until = sim.now + world.between(20, world.has('lying') ? 900 : 8000);
    fates.set(`${to} ${type}`, { fate, until });
    return fate;
  };
  engine.send = (message) => {
    if (message.channel !== REPLICATION_CHANNEL) return send(message);
    const text = decoder.decode(message.data as Uint8Array);
    const fate = fateOf(
      message.to,
      text ? JSON.parse(text.split('\n', 1)[0] as string)[1].type : 'absent',
    );
    world.trace?.push(`${sim.now} ${id} > ${message.to} ${fate} ${text}`);
    if (fate === 'late') world.later(node, world.between(0, 1500), () => send(message));
    return fate === 'sent' ? send(message) : 'sent';
  };
}

/** The linearizable modes must stay safe whatever the election says about leaders and voters. */
function withLyingElection(world: World, node: SimNode): SimNode {
  const { engine, id } = node;
  const { topology } = engine;
  let feature: Feature | undefined;
  let leader = engine.leader;
  let voters: readonly string[] | null = null;
  const chooseLeader = () => {
    if (world.phase !== 'faulty') return engine.leader?.id;
    if (world.script) return world.script.leader;
    if (leader?.id === id) return world.chance(0.7) ? id : null;
    if (world.chance(0.15)) world.pretender = id;
    return world.pretender;
  };
  const lie = () => {
    const previous = leader;
    const chosen = chooseLeader();
    leader = node.members.find((member) => member.id === chosen) ?? null;
    // Creating a state trusts the list of voters (R6), so only a node that has one is deceived.
    const canDeceive = world.phase === 'faulty' && !world.script && world.on(id).state?.isReady;
    voters =
      canDeceive && world.sim.seed % 2
        ? world.sim.ids.filter(() => world.chance(0.5))
        : (world.script?.voters ?? null);
    if (leader?.instance !== previous?.instance)
      feature?.onEvent?.({ type: 'change', leader, previous, epoch: 0, reason: 'elected' });
    world.later(node, world.between(20, 900), lie);
  };
  world.later(node, 1, lie);
  node.features.add({
    channel: REPLICATION_CHANNEL,
    onEvent: (event) => event.type === 'change' || feature?.onEvent?.(event),
    propose: () => feature?.propose?.(),
    inspect: () => feature?.inspect?.() ?? {},
  });
  return override(node, {
    featureHost: {
      ...node.featureHost,
      engine: override(engine, {
        validUntil: () => Infinity,
        topology:
          topology.kind === 'quorum'
            ? { ...topology, voterIds: () => voters ?? topology.voterIds() }
            : topology,
      }),
    },
    features: override(node.features, {
      find: () => feature,
      add(added) {
        feature = added;
        return added;
      },
    }),
  });
}

/** A view of `target` with some properties replaced. The simulator still sees the original. */
function override<T extends object>(target: T, overrides: Partial<T>): T {
  return new Proxy(target, {
    get(_target, key) {
      const value = Reflect.get(key in overrides ? overrides : target, key);
      return typeof value === 'function' ? value.bind(target) : value;
    },
    set: (_target, key, value) => Reflect.set(key in overrides ? overrides : target, key, value),
  });
}

const decoder = new TextDecoder();
