import type {
  Voter,
  VoterConfig,
} from '../../../../../../../src/engines/mesh/machine/election/by-vote/voter-config.ts';
import type { Input, ModelVoter } from './model-voter.ts';
import type { Packet } from './packet.ts';
import type { Finding, Step } from './search.ts';
import { ACTS, LOSES, type World } from './world.ts';

/** Formats a counterexample with one action and the resulting voter state per line. */
export function traceOf(world: World, { violation, steps }: Finding): string {
  const lines = steps.map((step, index) => {
    const number = String(index + 1).padStart(3);
    return `${number}. ${causeOf(world, step).padEnd(58)} ${after(world, step)}`;
  });
  return [...lines, `     ${violation} (${steps.length} steps)`].join('\n');
}

function causeOf(world: World, { actor, input, state }: Step): string {
  const { id } = world.voter(state, actor).voterState.self;
  if (input === ACTS) return `${id} acts at the fence`;
  if (input === LOSES) return `${id} loses its storage, and starts with a new one`;
  return `${id} ${cause(world.catalogue.inputs.value(input))}`;
}

function cause(input: Input): string {
  switch (input.type) {
    case 'receive':
      return `hears ${packetText(input.packet)}${input.isRecent ? '' : ', with older evidence'}`;
    case 'campaign':
      return 'campaigns';
    case 'step-down':
      return 'steps down';
    case 'reconfigure':
      return `changes the voters to ${namesOf(input.voters)}`;
    case 'stored':
      return 'has written its record';
    case 'fail':
      return 'fails to write its record, which stays readable';
    case 'crash':
      return input.isWritten ? 'restarts' : 'restarts and loses the write';
  }
}

function packetText(packet: Packet): string {
  switch (packet.type) {
    case 'request-vote':
      return `${nameOf(packet.candidate)} campaign in epoch ${packet.epoch} with ${configText(packet.config)}`;
    case 'heartbeat': {
      const { leader, epoch, config } = packet;
      return `heartbeat from ${nameOf(leader)} in epoch ${epoch}${config ? ` with ${configText(config)}` : ''}`;
    }
    case 'reply': {
      const { message } = packet;
      if (message.type === 'vote')
        return `the vote of ${nameOf(message.voter)} in epoch ${message.epoch}`;
      const config = `${message.configEpoch}.${message.configVersion}`;
      return `that ${nameOf(message.voter)} has ${config} in epoch ${message.epoch}`;
    }
    case 'introduce':
      return `that ${nameOf(packet.voter)} has no config`;
    case 'config':
      return `of ${configText(packet.config)}`;
    case 'epoch':
      return `of epoch ${packet.epoch}`;
  }
}

function after(world: World, { actor, state }: Step): string {
  const { voterState, disk }: ModelVoter = world.voter(state, actor);
  const { record, role, isStoring, grants, holders } = voterState;
  const parts = [`epoch ${record.epoch}`, record.config ? configText(record.config) : 'no config'];
  if (record.votedFor) parts.push(`voted for ${nameOf(record.votedFor)}`);
  if (role !== 'follower') parts.push(role);
  if (grants.length > 0) parts.push(`granted by ${namesOf(grants)}`);
  if (role === 'leader') parts.push(`held by ${namesOf(holders)}`);
  if (isStoring) parts.push(`writing, over epoch ${disk?.epoch}`);
  else if (disk) parts.push(`only epoch ${disk.epoch} is durable`);
  return `${nameOf(voterState.self)}: ${parts.join(', ')}`;
}

function configText({ epoch, version, voters }: VoterConfig): string {
  return `${epoch}.${version}${namesOf(voters)}`;
}

function namesOf(voters: readonly Voter[]): string {
  return `{${voters.map(nameOf).join(' ')}}`;
}

/** Shows the storage id only after a storage loss. */
function nameOf({ id, storageId }: Voter): string {
  return storageId === `${id}1` ? id : storageId;
}
