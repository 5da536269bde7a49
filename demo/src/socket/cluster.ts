import { ServerMonitor } from '../server-monitor.ts';
import { type Fault, Member, type MemberState } from './member.ts';
import { namesOf } from './names.ts';

/** Something that a visitor did, in this tab or another. */
export interface Incident {
  cause: Fault | 'restart';
  /** Who was leading. */
  readonly victim: MemberState;
  readonly startedAt: number;
  /** Set once a leader has an open socket again. */
  outcome?: { readonly leader: MemberState; readonly ms: number };
}

/** A message between this browser's copies of the page. The members do not use these. */
type Notice =
  | { readonly type: 'members'; readonly page: string; readonly members: MemberState[] }
  | { readonly type: 'incident'; readonly incident: Incident };

/** A page reports at least once a second, unless it has crashed or the browser has suspended it. */
const SILENCE_MS = 4_000;

/** Runs this page's members, and watches the server and the members in other tabs. */
export class Cluster {
  readonly members: readonly Member[];
  /** Reports the ID of the member that opened each of this browser's sockets. */
  readonly server: ServerMonitor<{ sockets: string[] }>;
  incident: Incident | undefined;
  readonly #page = randomId();
  readonly #channel = new BroadcastChannel('socket-demo');
  readonly #otherPages = new Map<string, { members: MemberState[]; heardAt: number }>();
  readonly #onChange: () => void;
  #leaderSince: number | undefined;

  constructor(names: readonly string[], onChange: () => void) {
    this.#onChange = onChange;
    const browser = browserId();
    const announce = () => {
      this.#announce(this.members.map(({ state }) => state));
      this.#review();
    };
    const endpoints = { status: `/feed/status?browser=${browser}`, restart: '/feed/restart' };
    this.server = new ServerMonitor(endpoints, announce);
    this.members = names.map(
      (name) => new Member(browser, `${name}-${this.#page}`, name, announce),
    );
    this.#channel.onmessage = ({ data }) => this.#onNotice(data);
    addEventListener('pagehide', () => this.#announce([]));
  }

  /** The members in other tabs. */
  get others(): MemberState[] {
    return [...this.#otherPages.values()].flatMap(({ members }) => members);
  }

  /** The address of a tab whose members have new names, even without Web Locks. */
  get nextTab(): string {
    const taken = this.#everyone.map(({ name }) => name);
    let tab = 0;
    while (namesOf(tab).some((name) => taken.includes(name))) tab += 1;
    return `./?tab=${tab}`;
  }

  get leader(): MemberState | undefined {
    return this.#everyone.find(({ isLeader }) => isLeader);
  }

  /** One fault at a time keeps each measurement meaningful, and a successor must be left. */
  get isSettled(): boolean {
    return (
      this.server.status === 'running' &&
      this.leader?.isReady === true &&
      (!this.incident || this.incident.outcome !== undefined) &&
      this.#everyone.filter(({ isReady }) => isReady).length > 1
    );
  }

  inject(cause: Incident['cause']): void {
    const victim = this.leader;
    if (!victim || !this.isSettled) return;
    const incident = { cause, victim, startedAt: Date.now() };
    this.#channel.postMessage({ type: 'incident', incident } satisfies Notice);
    if (cause === 'restart') void this.server.restart();
    this.#onNotice({ type: 'incident', incident });
  }

  get #everyone(): MemberState[] {
    return [...this.members.map(({ state }) => state), ...this.others];
  }

  #announce(members: MemberState[]): void {
    this.#channel.postMessage({ type: 'members', page: this.#page, members } satisfies Notice);
  }

  #onNotice(notice: Notice): void {
    if (notice.type === 'members')
      this.#otherPages.set(notice.page, { members: notice.members, heardAt: Date.now() });
    else {
      this.incident = notice.incident;
      const { cause, victim } = notice.incident;
      const member = this.members.find(({ state }) => state.id === victim.id);
      if (cause !== 'restart') member?.inject(cause);
    }
    this.#review();
  }

  #review(): void {
    for (const [page, { heardAt }] of this.#otherPages)
      if (Date.now() - heardAt > SILENCE_MS) this.#otherPages.delete(page);
    const { incident, leader } = this;
    if (incident && !incident.outcome) this.#noteCause(incident);
    if (incident && !incident.outcome && leader?.isReady) this.#conclude(incident, leader);

    // It would be old news by the time that the server is back, whoever has restarted it.
    const { status } = this.server;
    const isRestartedElsewhere = status === 'restarting' && incident?.cause !== 'restart';
    if (status === 'unreachable' || isRestartedElsewhere) this.incident = undefined;
    // The line should move with the crown, and not at the next poll.
    if (leader?.since !== this.#leaderSince) void this.server.refresh();
    this.#leaderSince = leader?.since;
    this.#onChange();
  }

  /** If two tabs press a button at once, only the first to reach the victim has an effect. */
  #noteCause(incident: Incident): void {
    const status = this.#everyone.find(({ id }) => id === incident.victim.id)?.status;
    if (status && status !== 'running' && status !== 'starting') incident.cause = status;
  }

  #conclude(incident: Incident, leader: MemberState): void {
    if (leader.since > incident.startedAt) {
      incident.outcome = { leader, ms: leader.since - incident.startedAt };
    } else if (Date.now() - incident.startedAt > SILENCE_MS) {
      // It never took effect, as when its request was lost, and would disable the buttons forever.
      this.incident = undefined;
    }
  }
}

/** Lets the server count this browser's sockets apart from those of other visitors. */
function browserId(): string {
  try {
    localStorage['socket-demo'] ??= randomId();
    return localStorage['socket-demo'];
  } catch {
    // Storage is blocked, so only this page's sockets are counted.
    return randomId();
  }
}

function randomId(): string {
  return Math.random().toString(36).slice(2, 10);
}
