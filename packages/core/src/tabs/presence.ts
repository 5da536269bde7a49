import type { FaultCode } from '../base/fault.ts';
import type { SendResult } from '../base/link.ts';
import type { Member } from '../base/member.ts';
import type { FailureCode } from '../base/reasons.ts';
import type { EngineEvent, OutgoingMessage } from '../node/engine.ts';
import type { Browser, TabChannel } from './browser.ts';
import {
  type DataMessage,
  type HereMessage,
  isMessage,
  type Message,
  type TabRecord,
} from './message.ts';
import { Peer } from './peer.ts';

/** {@link Presence} reports to this. */
export interface PresenceListener {
  /** What this tab says of the lead. */
  readonly leaderStatus: Pick<HereMessage, 'epoch' | 'leads' | 'hangTimeoutMs'>;
  /** Called first in each callback of the browser. */
  detectStall(): void;
  /** Any message of another tab came. */
  onMessage(peer: Peer): void;
  /** Another tab has said something of itself, and so of the lead. */
  onAnnouncement(peer: Peer, here: HereMessage): void;
  /** Another tab hands the lead over to this one, or has given that up. */
  onHandover(by: Peer, isChosen: boolean): void;
  onPeerGone(peer: Peer, reason: 'leave' | 'gone'): void;
  /** All tabs that are there have answered. */
  onDiscoveryComplete(): void;
  /** This tab cannot be a member any more. */
  onFailure(code: FailureCode, message: string): void;
  fault(code: FaultCode, message: string, cause?: unknown): void;
  emit(event: EngineEvent): void;
}

/**
 * Which tabs are there, what they say of themselves, and the messages between them.
 *
 * Each tab holds a Web Lock, and the others wait for it: a tab that gets it knows that the holder has
 * ended. A new tab calls once, on a channel that all tabs have open; from then on each pair of tabs has a
 * channel of its own. The name of a tab in locks and channels is its seat. A tab that comes back from the
 * back/forward cache takes a new seat, since the others have taken the release of its lock for its end.
 */
export class Presence {
  readonly #browser: Browser;
  readonly #root: string;
  readonly #listener: PresenceListener;
  /** The other tabs, also those that have not answered yet. */
  readonly peers = new Set<Peer>();
  /** This tab as a member, as it tells the others. */
  self: Member;
  /** Tabs of another protocol version, by seat. A controller aborts when its tab has closed. */
  readonly #incompatible = new Map<string, AbortController>();
  /** This tab and the others that have answered, by id; the same array until one of them changes. */
  members: readonly Member[] = [];
  /** When this tab last began to look for the others. */
  openedAt = 0;
  #seat = '';
  #lobby: TabChannel | null = null;
  #release = (): void => undefined;
  #hasFound = false;
  /** The epoch that this tab has named last. */
  #announcedEpoch = 0;

  constructor(browser: Browser, root: string, self: Member, listener: PresenceListener) {
    this.#browser = browser;
    this.#root = root;
    this.self = Object.freeze(self);
    this.#listener = listener;
    this.#updateMembers();
  }

  /** Whether every tab that holds a liveness lock has introduced itself. */
  get isComplete(): boolean {
    return this.#hasFound && [...this.peers].every(({ here }) => here);
  }

  get isOpen(): boolean {
    return this.#lobby !== null;
  }

  /** Whether an open tab of another version may be the leader. It cannot answer pings, so it would look hung. */
  get mayBeLedByOtherVersion(): boolean {
    const { epoch } = this.#listener.leaderStatus;
    if ([...this.peers].some(({ here }) => here?.leads && here.epoch === epoch)) return false;
    return [...this.#incompatible.values()].some(({ signal }) => !signal.aborted);
  }

  /** Name of the lock that shows that this tab lives. */
  get lockName(): string {
    return this.#lockOf(this.#seat);
  }

  peer(memberId: string): Peer | undefined {
    return [...this.peers].find(({ member }) => member?.id === memberId);
  }

  open(): void {
    if (this.#lobby) return;
    this.#seat = this.#browser.uid();
    this.openedAt = this.#browser.now();
    this.#hasFound = false;
    // Open before another tab can find this one.
    const lobby = this.#listen('all', (hello) => this.#onHello(hello));
    this.#lobby = lobby;
    const held = async (): Promise<void> => {
      // Closed before the lock was granted.
      if (lobby !== this.#lobby) return;
      const released = new Promise<void>((release) => {
        this.#release = release;
      });
      this.#broadcastHello();
      await this.#discoverPeers();
      await released;
    };
    this.#browser.locks.request(this.lockName, held).catch((error: unknown) => {
      if (lobby === this.#lobby) this.#lost('lock-stolen', error);
    });
  }

  /** The page goes into the cache, and will meet the others anew when it is back. */
  hide(): void {
    // The page may come back, so it says no goodbye. The others learn by its lock that it is gone.
    for (const peer of this.peers) this.#removePeer(peer, 'gone');
    this.close();
  }

  /** Within this very task, which may be the last one. */
  close(): void {
    const lobby = this.#lobby;
    if (!lobby) return;
    this.#lobby = null;
    this.#post({ type: 'bye' });
    for (const peer of this.peers) peer.close();
    this.peers.clear();
    for (const watch of this.#incompatible.values()) watch.abort();
    this.#incompatible.clear();
    this.#updateMembers();
    lobby.close();
    this.#release();
  }

  /** Tells every other tab what this one says of itself and of the lead. */
  announce(): void {
    this.#announcedEpoch = this.#listener.leaderStatus.epoch;
    this.#post(this.#here());
  }

  /**
   * Waits for the locks of the others, but not for that of `leader`: its end would wake all tabs at once,
   * and the next leader would have to share the processor with them.
   */
  watch(leader: Peer | undefined): void {
    for (const peer of this.peers) {
      if (peer === leader) peer.watch.abort();
      else if (peer.watch.signal.aborted) {
        peer.watch = new AbortController();
        this.#awaitEnd(peer);
      }
    }
  }

  /** Sends a heartbeat to every tab that has not had one for `intervalMs`. */
  pushHeartbeats(intervalMs: number): void {
    const threshold = this.#browser.now() - intervalMs;
    for (const peer of this.peers) {
      if (peer.heartbeatAt <= threshold) this.#sendHeartbeat(peer, { type: 'heartbeat' });
    }
  }

  change(patch: Partial<TabRecord>): void {
    const incarnation = this.self.incarnation + 1;
    this.self = Object.freeze({ ...this.self, ...patch, incarnation });
    this.#updateMembers();
    this.announce();
    this.#listener.emit({ type: 'memberupdate', member: this.self });
  }

  /** Gives the worst result; `dropped` also when no such member is there. */
  send({ to, ...message }: OutgoingMessage): SendResult {
    // The others hear that this tab leads before they hear anything else of it.
    const { leads, epoch } = this.#listener.leaderStatus;
    if (leads && epoch > this.#announcedEpoch) this.announce();
    const results = [...this.peers]
      .filter(({ member }) => member && (to === null || member.id === to))
      .map((peer) => peer.send({ type: 'data', ...message }));
    if (results.includes('dropped')) return 'dropped';
    return results.includes('queued') ? 'queued' : (results[0] ?? 'dropped');
  }

  #updateMembers(): void {
    const members = [this.self, ...[...this.peers].flatMap(({ member }) => member ?? [])];
    this.members = Object.freeze(members.sort((a, b) => (a.id < b.id ? -1 : 1)));
  }

  #here(): HereMessage {
    return { type: 'here', record: this.self, ...this.#listener.leaderStatus };
  }

  #post(message: Message): void {
    for (const peer of this.peers) peer.post(message);
  }

  #lockOf(seat: string): string {
    return `${this.#root}alive/${seat}`;
  }

  #listen(name: string, onMessage: (data: unknown) => void): TabChannel {
    const channel = this.#browser.openChannel(this.#root + name);
    channel.onmessage = ({ data }) => {
      this.#listener.detectStall();
      onMessage(data);
    };
    return channel;
  }

  /** Calls all tabs, or asks the one of a seat whether it lives although its lock is free. */
  #broadcastHello(probedSeat?: string): void {
    try {
      this.#lobby?.postMessage([VERSION, this.#seat, probedSeat, this.#browser.now()]);
    } catch (error) {
      this.#lost('channel-failed', error);
    }
  }

  #onHello(hello: unknown): void {
    // Other code of the same origin may have put anything on the channel.
    const [version, seat, probedSeat, ageMs] = Array.isArray(hello) ? hello : [];
    if (typeof seat !== 'string' || (probedSeat && probedSeat !== this.#seat)) return;
    if (probedSeat) void this.#onProbe(seat, ageMs).catch(() => undefined);
    else if (version === VERSION) this.#connect(seat);
    else if (!this.#incompatible.has(seat)) this.#watchIncompatible(seat);
  }

  /** Answers a tab of another version once, and waits for its lock to learn when it closes. */
  #watchIncompatible(seat: string): void {
    const watch = new AbortController();
    this.#incompatible.set(seat, watch);
    this.#browser.locks
      .request(this.#lockOf(seat), { mode: 'shared', signal: watch.signal }, () => watch.abort())
      .catch(() => undefined);
    this.#broadcastHello();
    if (this.#incompatible.size > 1) return;
    this.#listener.fault(
      'other-version',
      'Another tab runs an incompatible version of Doyen. Reload the older tabs.',
    );
  }

  /**
   * Another tab does not see the lock of this one: the data of the site were cleared, and pages loaded since then have
   * other locks than those from before. The older page ends, as it would lead beside the leader of all new ones.
   */
  async #onProbe(by: string, ageMs: number): Promise<void> {
    const { lockName } = this;
    const { held = [] } = await this.#browser.locks.query();
    // Other code may have stolen the lock: this tab then takes a new seat.
    const isOwn = held.some(({ name, mode }) => name === lockName && mode === 'exclusive');
    if (!isOwn || lockName !== this.lockName) return;
    if (ageMs < this.#browser.now())
      this.#listener.onFailure(
        'storage-cleared',
        'Site data was cleared, so newer tabs cannot see this one. Reload the page.',
      );
    else this.#broadcastHello(by);
  }

  /** Finds the other tabs by their locks, so that a tab that is alone knows it at once. */
  async #discoverPeers(): Promise<void> {
    const { held = [] } = await this.#browser.locks.query();
    const prefix = this.#lockOf('');
    for (const { name = '' } of held) {
      if (name.startsWith(prefix)) this.#connect(name.slice(prefix.length));
    }
    this.#hasFound = true;
    this.#checkComplete();
  }

  /**
   * Opens the channel of the pair. The other tab hears the one that opens it last, and answers: so both
   * know that their messages arrive.
   */
  #connect(seat: string): void {
    if (!this.#lobby || seat === this.#seat || [...this.peers].some((peer) => peer.seat === seat))
      return;
    const channel = this.#listen([this.#seat, seat].sort().join('/'), (message) => {
      if (isMessage(message)) this.#onMessage(peer, message);
      // Chromium delivers some undeserializable messages as `null` instead of firing `messageerror`.
      else if (message === null) channel.onmessageerror?.();
    });
    const peer = new Peer(seat, channel, (error) => this.#lost('channel-failed', error));
    channel.onmessageerror = () => {
      if (peer.member) this.#listener.emit({ type: 'unreadable', from: peer.member });
    };
    this.peers.add(peer);
    peer.post(this.#here());
    this.#awaitEnd(peer);
  }

  #awaitEnd(peer: Peer): void {
    const lockOptions = { mode: 'shared', signal: peer.watch.signal } as const;
    const free = (): void => {
      if (!peer.here) this.#broadcastHello(peer.seat);
      this.#removePeer(peer, 'gone');
    };
    this.#browser.locks.request(this.#lockOf(peer.seat), lockOptions, free).catch(() => undefined);
  }

  #onMessage(peer: Peer, message: Message): void {
    this.#listener.onMessage(peer);
    if (message.type === 'here') this.#onAnnouncement(peer, message);
    else if (message.type === 'data') this.#onData(peer, message);
    else if (message.type === 'ack') peer.acked(message.bytes);
    else if (message.type === 'ping') this.#sendHeartbeat(peer, { ...message, type: 'pong' });
    else if (message.type === 'pong') peer.rttMs = this.#browser.now() - message.at;
    else if (message.type === 'bye') this.#removePeer(peer, 'leave');
    else if (message.type !== 'heartbeat') this.#listener.onHandover(peer, message.type === 'take');
  }

  #sendHeartbeat(peer: Peer, message: Message): void {
    peer.heartbeatAt = this.#browser.now();
    peer.post(message);
  }

  #onAnnouncement(peer: Peer, here: HereMessage): void {
    const { record } = here;
    if (record.id === this.self.id) {
      if (isOlder(record, this.self))
        this.#listener.onFailure('duplicate-id', `Another tab already uses the id "${record.id}".`);
      return;
    }
    if (!peer.here) peer.post(this.#here());
    peer.here = here;
    this.#admit(peer);
    this.#checkComplete();
  }

  /** A tab with the id of one that has ended becomes a member when the lock of the ended one is released. */
  #admit(peer: Peer): void {
    const { here, member: before } = peer;
    if (!here) return;
    const { record } = here;
    const duplicate = this.peer(record.id);
    if (duplicate && duplicate !== peer) return;
    if (before?.incarnation !== record.incarnation) {
      peer.member = Object.freeze({ ...record, link: 'direct' });
      this.#updateMembers();
      this.#listener.emit({ type: changeOf(before, record), member: peer.member });
    }
    this.#listener.onAnnouncement(peer, here);
  }

  #onData(peer: Peer, message: DataMessage): void {
    const { channel, epoch, data } = message;
    const { member: from } = peer;
    peer.received(message);
    if (!from) return;
    const isStale = epoch > 0 && epoch < this.#listener.leaderStatus.epoch;
    const type = isStale ? 'stale' : 'message';
    this.#listener.emit({ type, channel, from, epoch, data: data as Uint8Array });
    if (isStale) peer.post(this.#here());
  }

  #removePeer(peer: Peer, reason: 'leave' | 'gone'): void {
    const { member } = peer;
    if (!this.peers.delete(peer)) return;
    peer.close();
    this.#updateMembers();
    if (member) this.#listener.emit({ type: 'memberleave', member, reason });
    this.#listener.onPeerGone(peer, reason);
    for (const other of this.peers) {
      if (!other.member) this.#admit(other);
    }
    this.#checkComplete();
  }

  #checkComplete(): void {
    if (this.isComplete) this.#listener.onDiscoveryComplete();
  }

  /** The other tabs cannot hear this one any more, or take it for dead: it takes a new seat at its next beat. */
  #lost(code: FaultCode, error: unknown): void {
    if (!this.#lobby) return;
    this.#listener.fault(
      code,
      `This tab lost contact with the others and will rejoin: ${error}`,
      error,
    );
    this.#post({ type: 'bye' });
    this.hide();
  }
}

function changeOf(before: Member | null, { status }: TabRecord) {
  if (!before) return 'memberjoin';
  return before.status === status ? 'memberupdate' : (`member${status}` as const);
}

export function isOlder(one: TabRecord, other: TabRecord): boolean {
  const ageMs = other.startedAt - one.startedAt;
  return ageMs > 0 || (ageMs === 0 && one.instance < other.instance);
}

/** Version of the messages. Tabs of different versions have one leader, but are no members for each other. */
const VERSION = 1;
