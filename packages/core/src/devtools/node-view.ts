import type { InspectedMember, Inspection } from '../node/inspection.ts';
import type { DoyenNode } from '../node/node.ts';
import { element, setText, Table } from './elements.ts';

/** One node's part of the panel. */
export class NodeView {
  readonly root: HTMLElement;
  readonly #node: DoyenNode;
  readonly #nameOf: (memberId: string) => string;
  readonly #headline = element('p', { 'aria-live': 'polite' });
  readonly #button = element('button', { type: 'button' }, 'Hand over leadership');
  readonly #hint = element('span', { class: 'quiet' });
  readonly #error = element('p', { class: 'error', 'aria-live': 'polite' });
  readonly #members = new Table('Members', ['Member', 'Location', 'Status']);
  readonly #unreachable = new Table('Unreachable', ['Peer', 'Status']);
  readonly #services = new Table('Services', ['Service', 'Status']);
  readonly #replicas = new Table('Replicated states', ['State', 'Runs on', 'Actions']);
  readonly #calls = new Table('Pending calls', ['Call', 'Status', 'Age']);
  readonly #changes = new Table('Leadership changes', ['Time', 'Change', 'Reason']);
  readonly #handovers = new Table('Automatic handovers', ['Time', 'Reason', 'Outcome']);
  readonly #faults = new Table('Faults', ['Time', 'Fault']);
  readonly #channel: BroadcastChannel;
  /** The term whose leader this panel has asked to hand over. */
  #requestedEpoch: number | undefined;

  constructor(node: DoyenNode, nameOf: (memberId: string) => string) {
    this.#node = node;
    this.#nameOf = nameOf;

    const title = titleOf(node.cluster);
    const tables = [
      this.#members,
      this.#unreachable,
      this.#services,
      this.#replicas,
      this.#calls,
      this.#changes,
      this.#handovers,
      this.#faults,
    ];

    this.root = element(
      'div',
      { class: 'node', role: 'group', 'aria-label': title },
      element('h2', {}, title),
      this.#headline,
      element('p', { class: 'actions' }, this.#button, this.#hint),
      this.#error,
      ...tables.map(({ root }) => root),
    );

    this.#button.addEventListener('click', () => this.#onClick());
    // Only a leader can transfer, so panels ask each other. Other devices cannot use this channel.
    this.#channel = new BroadcastChannel(`doyen-devtools/${node.cluster}`);
    this.#channel.onmessage = ({ data: leaderId }) => {
      if (leaderId === node.id) void this.#handOver();
    };
  }

  remove(): void {
    this.#channel.close();
    this.root.remove();
  }

  refresh(): void {
    const inspection = this.#node.inspect();
    const { leader, members, services, pendingCalls, changes, faults } = inspection;
    const obstacle = this.#obstacle(inspection);

    setText(this.#headline, this.#headlineOf(inspection));
    const isRequested = inspection.epoch === this.#requestedEpoch;
    setText(this.#hint, obstacle ?? (isRequested ? REQUESTED : ''));
    // Unlike `disabled`, this keeps the keyboard focus on the button after a handover.
    const disabled = String(obstacle !== undefined);
    if (this.#button.getAttribute('aria-disabled') !== disabled) {
      this.#button.setAttribute('aria-disabled', disabled);
    }

    this.#members.show(members.map((member) => this.#memberRow(member, member.id === leader?.id)));
    this.#unreachable.show(
      inspection.unreachable.map((id) => [this.#nameOf(id), 'listed by signaling, no route']),
      MAX_ROWS,
    );

    this.#services.show(
      services.map(({ name, status, error }) => [name, error ? `${status}: ${error}` : status]),
    );
    this.#replicas.show(
      inspection.replicas.map(({ name, coordinator, committedActions, pendingActions }) => [
        name,
        coordinator === null ? 'no member' : this.#nameOf(coordinator),
        `${committedActions} committed, ${pendingActions} pending`,
      ]),
    );

    const callRows = pendingCalls.map(({ service, method, status, ageMs }) => [
      `${service}.${method}()`,
      status,
      `${Math.floor(ageMs / 1000)} s`,
    ]);
    const changeRows = changes.map(({ at, leader, epoch, reason }) => [
      timeOf(at),
      leader === null ? 'no leader' : `${this.#nameOf(leader)} leads epoch ${epoch}`,
      reason,
    ]);
    const handoverRows = inspection.handovers.map(({ at, reason, target, outcome, error }) => [
      timeOf(at),
      reason,
      `to ${this.#nameOf(target)}: ${outcome}${error ? ` (${error})` : ''}`,
    ]);
    const faultRows = faults.map(({ at, code, message }) => [timeOf(at), `${code}: ${message}`]);

    this.#calls.show(callRows, MAX_ROWS);
    this.#changes.show(changeRows.reverse(), MAX_ROWS);
    this.#handovers.show(handoverRows.reverse(), MAX_ROWS);
    this.#faults.show(faultRows.reverse(), MAX_ROWS);
  }

  #headlineOf({ state, leader }: Inspection): string {
    if (this.#node.hasEnded) return `This node has ${state}.`;
    if (!leader) return `No leader (${state}).`;
    if (leader.link === 'self') return 'This tab is the leader.';
    if (leader.page) return `Another tab is the leader (page: ${leader.page}).`;
    return `${this.#nameOf(leader.id)} is the leader.`;
  }

  #memberRow(member: InspectedMember, isLeader: boolean): string[] {
    const { id, page, link, status, visibility, candidate } = member;
    const traits = [
      isLeader ? 'leader' : 'follower',
      status === 'suspect' && status,
      visibility === 'hidden' && visibility,
      !candidate && 'cannot lead',
    ];

    return [
      `${this.#nameOf(id)}${link === 'self' ? ' (this tab)' : ''}`,
      page ?? describeRoute(member),
      traits.filter(Boolean).join(', '),
    ];
  }

  /** Says why leadership cannot be handed over right now. */
  #obstacle(inspection: Inspection): string | undefined {
    if (!inspection.leader) return 'Waiting for a leader.';
    if (inspection.leader.link === 'self' && !this.#node.leadership.isSelf) return 'Stepping down…';
    return successorOf(inspection) ? undefined : 'No other member can lead.';
  }

  #onClick(): void {
    const inspection = this.#node.inspect();
    const { leader, epoch } = inspection;
    if (!leader || this.#obstacle(inspection)) return;
    if (leader.link === 'self') {
      void this.#handOver();
      return;
    }
    this.#requestedEpoch = epoch;
    this.#channel.postMessage(leader.id);
  }

  async #handOver(): Promise<void> {
    const inspection = this.#node.inspect();
    const successor = successorOf(inspection);
    if (!successor || !this.#node.leadership.isSelf) return;
    setText(this.#error, '');
    await this.#node.leadership
      .transfer(successor.id)
      .catch((error: Error) => setText(this.#error, error.message));
    this.refresh();
  }
}

function describeRoute({ link, route, rttMs, status }: InspectedMember): string {
  if (link === 'self') return 'local';
  if (status === 'suspect') return 'no route';
  const name = link === 'relayed' ? 'relayed by a member' : (route ?? 'direct link');
  return rttMs === null ? name : `${name}, ${Math.round(rttMs)} ms`;
}

/** The next candidate by id, so that repeated handovers visit every member. */
function successorOf({ leader, members }: Inspection): InspectedMember | undefined {
  if (!leader) return undefined;
  const eligible = members.filter(
    ({ id, candidate, status }) => id !== leader.id && candidate && status === 'alive',
  );
  return eligible.find(({ id }) => id > leader.id) ?? eligible[0];
}

/** `shared()` names its clusters `["name","key"]`. */
function titleOf(cluster: string): string {
  return /^\["(.+)","(.*)"\]$/.exec(cluster)?.slice(1).filter(Boolean).join(' · ') ?? cluster;
}

function timeOf(at: number): string {
  return new Date(at).toTimeString().slice(0, 8);
}

const REQUESTED = 'Requested. The leader must be in this browser and have this panel mounted.';
const MAX_ROWS = 8;
