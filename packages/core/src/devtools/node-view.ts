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
  readonly #services = new Table('Services', ['Service', 'Status']);
  readonly #calls = new Table('Pending calls', ['Call', 'Status', 'Age']);
  readonly #changes = new Table('Leadership changes', ['Time', 'Change', 'Reason']);
  readonly #faults = new Table('Faults', ['Time', 'Fault']);

  constructor(node: DoyenNode, nameOf: (memberId: string) => string) {
    this.#node = node;
    this.#nameOf = nameOf;
    const title = titleOf(node.cluster);
    const tables = [this.#members, this.#services, this.#calls, this.#changes, this.#faults];
    this.root = element(
      'div',
      { class: 'node', role: 'group', 'aria-label': title },
      element('h2', {}, title),
      this.#headline,
      element('p', { class: 'actions' }, this.#button, this.#hint),
      this.#error,
      ...tables.map(({ root }) => root),
    );
    this.#button.addEventListener('click', () => void this.#handOver());
  }

  refresh(): void {
    const inspection = this.#node.inspect();
    const { leader, members, services, pendingCalls, changes, faults } = inspection;
    const obstacle = this.#obstacle(inspection);
    setText(this.#headline, this.#headlineOf(inspection));
    setText(this.#hint, obstacle ?? '');
    // Unlike `disabled`, this keeps the keyboard focus on the button after a handover.
    this.#button.setAttribute('aria-disabled', String(obstacle !== undefined));
    this.#members.show(members.map((member) => this.#memberRow(member, member.id === leader?.id)));
    this.#services.show(
      services.map(({ name, status, error }) => [name, error ? `${status}: ${error}` : status]),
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
    const faultRows = faults.map(({ at, code, message }) => [timeOf(at), `${code}: ${message}`]);
    this.#calls.show(callRows, MAX_ROWS);
    this.#changes.show(changeRows.reverse(), MAX_ROWS);
    this.#faults.show(faultRows.reverse(), MAX_ROWS);
  }

  #headlineOf({ state, leader, epoch }: Inspection): string {
    if (this.#node.hasEnded) return `This node has ${state}.`;
    if (!leader) return `No leader (${state}).`;
    const name = leader.link === 'self' ? 'This tab' : this.#nameOf(leader.id);
    return `${name}${leader.page ? ` at ${leader.page}` : ''} leads epoch ${epoch}.`;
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
      page ?? (link === 'self' ? 'local' : `${link} link`),
      traits.filter(Boolean).join(', '),
    ];
  }

  /** Says why leadership cannot be handed over right now. */
  #obstacle(inspection: Inspection): string | undefined {
    if (inspection.leader?.link !== 'self') return 'Available in the leading tab.';
    if (!this.#node.leadership.isSelf) return 'Stepping down…';
    return successorOf(inspection) ? undefined : 'No other member can lead.';
  }

  async #handOver(): Promise<void> {
    const inspection = this.#node.inspect();
    const successor = successorOf(inspection);
    if (!successor || this.#obstacle(inspection)) return;
    setText(this.#error, '');
    await this.#node.leadership
      .transfer(successor.id)
      .catch((error: Error) => setText(this.#error, error.message));
    this.refresh();
  }
}

/** The next candidate by id, so that repeated handovers visit every member. */
function successorOf({ id: self, members }: Inspection): InspectedMember | undefined {
  const eligible = members.filter(
    ({ id, candidate, status }) => id !== self && candidate && status === 'alive',
  );
  return eligible.find(({ id }) => id > self) ?? eligible[0];
}

/** `shared()` names its clusters `["name","key"]`. */
function titleOf(cluster: string): string {
  return /^\["(.+)","(.*)"\]$/.exec(cluster)?.slice(1).filter(Boolean).join(' · ') ?? cluster;
}

function timeOf(at: number): string {
  return new Date(at).toTimeString().slice(0, 8);
}

const MAX_ROWS = 8;
