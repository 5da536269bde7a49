import {
  highestId,
  oldestNode,
  type Strategy,
} from '../../packages/core/src/engines/mesh/machine/election/strategy.ts';
import type { SimNodeOptions } from '../../packages/core/src/testing/index.ts';
import type { SimClockFault } from '../../packages/core/src/testing/simulator/sim-clock.ts';
import type { CounterFailure } from '../../packages/core/src/testing/simulator/sim-counter.ts';
import type { SimNet } from '../../packages/core/src/testing/simulator/sim-net.ts';
import type { StoreFailure } from '../../packages/core/src/testing/simulator/sim-store.ts';
import type { Simulation } from '../../packages/core/src/testing/simulator/simulate.ts';
import type { Hint } from '../../packages/core/src/transport/transport.ts';

/**
 * Executes one script line: a command followed by arguments and `name=value` pairs. Commands mirror
 * the methods of the simulation and its network, plus `expect`, which waits for agreement.
 * @throws TypeError if the line is invalid, or SimulationError if the simulation fails.
 */
export async function perform(sim: Simulation, line: string): Promise<void> {
  const { verb, words, values } = parse(line);
  const command = COMMANDS.get(verb);
  if (command === undefined) throw new TypeError(`no such command in a script: ${line}`);
  await command(sim, words, values);
}

/** Splits a line into its command, its arguments and its `name=value` pairs. */
export function parse(line: string): { verb: string; words: string[]; values: Values } {
  const [verb = '', ...rest] = line.trim().split(/\s+/);
  const words = rest.filter((word) => !word.includes('='));
  const pairs = rest.filter((word) => word.includes('=')).map((word) => word.split('='));
  return { verb, words, values: new Map(pairs.map(([name = '', value = '']) => [name, value])) };
}

/** Whether all running nodes agree on the members, the epoch, and a leader that confirms it. */
export function agrees(sim: Simulation): boolean {
  const nodes = sim.running.map((id) => sim.node(id));
  const [first] = nodes;
  if (first === undefined) return true;
  const { current, epoch } = first.leadership;
  const leader = nodes.find(({ instance }) => instance === current?.instance);
  if (leader === undefined || !leader.leadership.isSelf) return false;
  const roster = instances(nodes);
  return nodes.every(({ leadership, members }) => {
    const isSame = leadership.current?.instance === leader.instance && leadership.epoch === epoch;
    return isSame && instances(members) === roster;
  });
}

function instances(list: readonly { readonly instance: string }[]): string {
  return list
    .map(({ instance }) => instance)
    .toSorted()
    .join();
}

/** Describes each running node's view of the cluster, one line per node. */
export function views(sim: Simulation): string[] {
  return sim.running.map((id) => {
    const { leadership, members, state } = sim.node(id);
    const leader = `${leadership.current?.id ?? 'nobody'}${leadership.isSelf ? ' (itself)' : ''}`;
    const roster = members.map((member) => {
      const notes = [member.status, member.link].filter((note) => {
        return note === 'suspect' || note === 'relayed';
      });
      return [member.id, ...notes].join(':');
    });
    return `${id} ${state}, leader ${leader}, epoch ${leadership.epoch}, members ${roster.join(' ')}`;
  });
}

type Values = ReadonlyMap<string, string>;
type Command = (sim: Simulation, words: readonly string[], values: Values) => unknown;

const COMMANDS = new Map<string, Command>([
  ['run', (sim, [ms]) => sim.run(Number(ms))],
  ['expect', expectAgreement],
  ['add', add],
  ['leave', toAwake((sim, id) => sim.leave(id))],
  ['crash', toRunning((sim, id) => sim.crash(id))],
  ['restart', (sim, [id = '', how]) => sim.restart(id, { amnesia: how === 'amnesia' })],
  ['store', (sim, [id = '', fault]) => sim.store(id).fail(storeFailureOf(fault))],
  ['voters', toAwake(changeVoters)],
  ['pause', toRunning((sim, id) => sim.pause(id))],
  ['resume', toRunning((sim, id) => sim.resume(id))],
  ['freeze', toRunning((sim, id) => sim.freeze(id))],
  ['thaw', toRunning((sim, id) => sim.thaw(id))],
  ['hide', toRunning((sim, id) => sim.hide(id))],
  ['show', toRunning((sim, id) => sim.show(id))],
  ['proof', (sim, [id = '']) => sim.proof(id)],
  ['hint', hint],
  ['hang', hang],
  ['tiebreaker', toAwake(setTiebreaker)],
  [
    'throttle',
    toRunning((sim, id, [ms, worker]) =>
      sim.throttle(id, Number(ms), { hasTimerWorker: worker === 'worker' }),
    ),
  ],
  ['clock', toRunning((sim, id, _, values) => sim.clock(id, clockOptions(values)))],
  [
    'cut',
    toRunning((sim, id, [to = '', how]) => sim.net.cut(id, to, { oneWay: how === 'one-way' })),
  ],
  ['join', (sim, [one = '', two = '']) => sim.net.join(one, two)],
  ['partition', (sim, words) => sim.net.partition(groups(words))],
  ['heal', (sim) => sim.net.heal()],
  ['loss', (sim, [rate]) => sim.net.loss(Number(rate))],
  ['duplicate', (sim, [rate]) => sim.net.duplicate(Number(rate))],
  ['reorder', (sim, [rate]) => sim.net.reorder(Number(rate))],
  ['latency', (sim, [low, high]) => sim.net.latency([Number(low), Number(high)])],
  ['steal', (sim, [lock = '', ms]) => sim.browser.steal(lock, Number(ms ?? 0))],
  ['counter', (sim, [fault]) => sim.browser.failCounter(counterFailureOf(fault))],
  ['calm', calm],
  ['candidacy', toAwake((sim, id, [on]) => sim.node(id).leadership.setCandidacy(on === 'on'))],
  ['meta', toAwake((sim, id, [meta]) => sim.node(id).setMeta(meta))],
  ['resign', toAwake((sim, id) => void sim.node(id).leadership.resign().catch(ignore))],
  [
    'transfer',
    toAwake((sim, id, [to = '']) => void sim.node(id).leadership.transfer(to).catch(ignore)),
  ],
]);

type NodeCommand = (
  sim: Simulation,
  id: string,
  words: readonly string[],
  values: Values,
) => unknown;

/**
 * Applies a command to the node named by its first argument, where `leader` means the first node
 * that claims leadership. Does nothing if there is no leader or the node has stopped.
 */
function toRunning(act: NodeCommand): Command {
  return (sim, [name = '', ...words], values) => {
    const id = resolveId(sim, name);
    if (id === undefined || !sim.running.includes(id)) return undefined;
    return act(sim, id, words, values);
  };
}

/** Like `toRunning`, but skips paused nodes, which cannot run application code. */
function toAwake(act: NodeCommand): Command {
  return toRunning((sim, id, words, values) => {
    return sim.awake.includes(id) ? act(sim, id, words, values) : undefined;
  });
}

async function expectAgreement(sim: Simulation, words: readonly string[], values: Values) {
  const [leader] = words;
  const isMet = () => {
    return agrees(sim) && (!leader || sim.node(leader).leadership.isSelf);
  };
  await sim.runUntil(isMet, { withinMs: Number(values.get('within') ?? 30_000) });
}

/** Adds a node, first crashing any instance with the same id that is still leaving. */
function add(sim: Simulation, [id = '']: readonly string[], values: Values): void {
  if (sim.running.includes(id)) sim.crash(id);
  sim.add(id, nodeOptions(values));
}

/** `hint n1 away`. Unlike most commands, it also applies to a node that has crashed. */
function hint(sim: Simulation, [name = '', kind]: readonly string[]): void {
  const id = resolveId(sim, name);
  if (id !== undefined) sim.hint(id, kind as Exclude<Hint, 'gone'>);
}

/**
 * `hang leader 2600 late`. Pauses a node, and reports that after the given time, as `webrtc()` does.
 * A `late` hint arrives just after the node has resumed.
 */
async function hang(sim: Simulation, [name = '', ms, when]: readonly string[]): Promise<void> {
  const id = resolveId(sim, name);
  if (id === undefined || !sim.running.includes(id)) return;

  sim.pause(id);
  await sim.run(Number(ms));
  if (when === 'late') sim.resume(id);
  sim.hint(id, 'paused');
}

function resolveId(sim: Simulation, name: string): string | undefined {
  if (name !== 'leader') return sim.node(name).id;
  return sim.awake.find((id) => sim.node(id).leadership.isSelf);
}

/**
 * `tiebreaker n1 9 createdAt=2`. The count may also be `members`, `rising`, `invalid`, `throws` or
 * `off`.
 */
function setTiebreaker(
  sim: Simulation,
  id: string,
  [kind]: readonly string[],
  values: Values,
): void {
  const node = sim.node(id);
  let reads = 0;
  const count = (): number => {
    if (kind === 'throws') throw new Error('simulated failure');
    if (kind === 'rising') return ++reads;
    return kind === 'members' ? node.members.length : Number(kind);
  };
  const createdAt = Number(values.get('createdAt') ?? 0);
  node.leadership.setTiebreaker(kind === 'off' ? null : () => ({ nodeCount: count(), createdAt }));
}

/** Ends all faults. */
function calm(sim: Simulation): void {
  if (sim.isOfTabs) sim.browser.failCounter(null);
  else calmNetwork(sim.net);
  for (const id of sim.running) {
    sim.throttle(id, 0);
    sim.resume(id);
  }
}

function calmNetwork(net: SimNet): void {
  net.heal();
  net.loss(0);
  net.duplicate(0);
  net.reorder(0);
  net.latency([5, 30]);
}

/** `voters leader add n4`. The outcome appears in the trace. */
function changeVoters(sim: Simulation, id: string, [verb, other = '']: readonly string[]): void {
  const { voters } = sim.node(id);
  if (verb !== 'add' && verb !== 'remove') throw new TypeError(`no such change: ${verb}`);
  void voters[verb](other).catch(ignore);
}

function storeFailureOf(word = ''): StoreFailure {
  if (word === 'ok') return null;
  if (word === 'read' || word === 'write' || word === 'lost-ack' || word === 'torn') return word;
  throw new TypeError(`store mode must be read, write, lost-ack, torn or ok, got ${word}`);
}

function counterFailureOf(word = ''): CounterFailure {
  if (word === 'ok') return null;
  if (word === 'full' || word === 'refused' || word === 'slow') return word;
  throw new TypeError(`counter mode must be full, refused, slow or ok, got ${word}`);
}

/** Ignores how a resignation or a transfer ended, since the trace shows that as events. */
function ignore(): void {
  return;
}

function nodeOptions(values: Values): SimNodeOptions {
  const startedAt = values.get('startedAt');
  const strategy = values.get('strategy');
  return {
    clock: clockOptions(values),
    ...(strategy !== undefined && { election: strategyOf(strategy) }),
    ...(startedAt !== undefined && { startedAt: Number(startedAt) }),
  };
}

/** @throws TypeError if the strategy is unknown. */
export function strategyOf(name: string): () => Strategy {
  const found = [oldestNode, highestId].find((make) => make().name === name);
  if (found === undefined) throw new TypeError(`no such strategy: ${name}`);
  return found;
}

function clockOptions(values: Values): SimClockFault {
  const [jump, rate] = [values.get('jump'), values.get('rate')];
  return {
    ...(jump !== undefined && { jumpMs: Number(jump) }),
    ...(rate !== undefined && { rate: Number(rate) }),
  };
}

/** `n1 n2 | n3` gives [n1, n2] and [n3]. */
function groups(words: readonly string[]): string[][] {
  const text = words.join(' ').split('|');
  return text.map((group) => group.split(' ').filter((id) => id !== ''));
}
