import { Checkpoint } from '../src/coordinator/checkpoint.ts';
import { Contributor } from '../src/coordinator/contributor.ts';
import { Coordinator } from '../src/coordinator/coordinator.ts';
import {
  decodeMessage,
  encodeMessage,
  type LeaderMessage,
  type MemberMessage,
  type Message,
} from '../src/coordinator/message.ts';
import type { Picture } from '../src/coordinator/picture.ts';

/** Twelve tiles, with smaller ones on the right and bottom edges. */
export const PICTURE: Picture = {
  revision: 1,
  width: 60,
  height: 44,
  tileSize: 16,
  iterations: 50,
};
export const TOTAL = 12;

/**
 * A deterministic cluster whose members exchange encoded messages through one queue. Tests drive it
 * by hand: `work(id)` finishes a member's current tile.
 */
export class Crew {
  now = 0;
  readonly #members = new Map<string, Member>();
  #wire: (() => void)[] = [];
  #leader: { id: string; epoch: number; coordinator: Coordinator } | null = null;
  /** Members whose messages are dropped in both directions. */
  readonly silent = new Set<string>();

  constructor(...ids: string[]) {
    for (const id of ids) this.join(id);
  }

  join(id: string): Member {
    const member = new Member((to, message) => this.#fromMember(id, to, message));
    this.#members.set(id, member);
    this.#leader?.coordinator.welcome(id, this.now);
    return member;
  }

  get(id: string): Member {
    const member = this.#members.get(id);
    if (!member) throw new Error(`no member ${id}`);
    return member;
  }

  get coordinator(): Coordinator {
    if (!this.#leader) throw new Error('there is no leader');
    return this.#leader.coordinator;
  }

  /** Makes a member the leader and disconnects the previous coordinator. */
  lead(id: string, epoch: number, firstPicture: Picture = PICTURE): void {
    const { checkpoint } = this.get(id);
    const coordinator = new Coordinator({
      self: id,
      epoch,
      checkpoint,
      firstPicture,
      now: this.now,
      send: (to, message) => this.#fromLeader(id, epoch, to, message),
    });
    this.#leader = { id, epoch, coordinator };
    coordinator.start(this.#present(id), this.now);
    for (const member of this.#members.values()) member.contributor.leaderChanged(epoch, true);
    this.deliver();
  }

  /** Crashes a member and notifies the coordinator. */
  lose(id: string): void {
    this.silent.add(id);
    this.#members.delete(id);
    if (this.#leader?.id === id) this.#leader = null;
    this.#leader?.coordinator.lose(id, this.now);
    this.deliver();
  }

  /** Advances time, ticking the coordinator as the page does. */
  pass(ms: number): void {
    for (let passed = 0; passed < ms; passed += 100) {
      this.now += 100;
      this.#leader?.coordinator.tick(this.now);
      this.deliver();
    }
  }

  deliver(): void {
    for (let send = this.#wire.shift(); send; send = this.#wire.shift()) send();
  }

  /** Finishes a member's current tile. Returns `false` if it is idle. */
  async work(id: string): Promise<boolean> {
    const finished = await this.get(id).finishTile();
    this.deliver();
    return finished;
  }

  /** Runs all members until no work is left. */
  async workOff(): Promise<void> {
    for (let busy = true; busy; ) {
      busy = false;
      for (const id of [...this.#members.keys()]) busy = (await this.work(id)) || busy;
    }
    this.pass(2_000);
  }

  #present(except: string): string[] {
    return [...this.#members.keys()].filter((id) => id !== except);
  }

  #fromLeader(from: string, epoch: number, to: string | null, message: LeaderMessage): boolean {
    const receivers = to === null ? this.#present(from) : [to];
    for (const receiver of receivers) {
      this.#send(from, receiver, message, (arrived) =>
        this.#members.get(receiver)?.contributor.receive(from, arrived as LeaderMessage, epoch),
      );
    }
    return true;
  }

  #fromMember(from: string, to: string | null, message: MemberMessage): boolean {
    const receiver = to ?? this.#leader?.id;
    if (receiver === undefined) return false;
    this.#send(from, receiver, message, (arrived) => {
      if (this.#leader?.id !== receiver) return;
      this.#leader.coordinator.receive(from, arrived as MemberMessage, this.now);
    });
    return true;
  }

  #send(from: string, to: string, message: Message, arrive: (message: Message) => void): void {
    const bytes = encodeMessage(message);
    const deliver = () => {
      const arrived = decodeMessage(bytes);
      if (!arrived) throw new Error(`${message.type} failed to round-trip`);
      if (from === to || !(this.silent.has(from) || this.silent.has(to))) arrive(arrived);
    };
    // The leader's messages to itself are delivered synchronously, as in the page.
    if (from === to) deliver();
    else this.#wire.push(deliver);
  }
}

/** One member, with a renderer that waits for the test. */
export class Member {
  readonly checkpoint = new Checkpoint({
    pictureChanged: () => undefined,
    tileAccepted: () => undefined,
  });
  readonly contributor: Contributor;
  /** The tiles this member started, in order. */
  readonly begun: number[] = [];
  #finish: (() => void) | null = null;

  constructor(send: (to: string | null, message: MemberMessage) => boolean) {
    this.contributor = new Contributor({
      checkpoint: this.checkpoint,
      send,
      render: (picture, tile) =>
        new Promise((resolve) => {
          if (this.#finish) throw new Error('a worker computes one tile at a time');
          this.begun.push(tile);
          this.#finish = () => resolve(pixelsOf(picture, tile));
        }),
    });
  }

  async finishTile(): Promise<boolean> {
    const finish = this.#finish;
    if (!finish) return false;
    this.#finish = null;
    finish();
    // The contributor continues within a bounded number of microtasks.
    for (let turn = 0; turn < 10; turn += 1) await Promise.resolve();
    return true;
  }
}

/** A cheap fake renderer with distinct output for each tile. */
export function pixelsOf(picture: Picture, tile: number): Uint8Array {
  const columns = Math.ceil(picture.width / picture.tileSize);
  const width = Math.min(picture.tileSize, picture.width - (tile % columns) * picture.tileSize);
  const height = Math.min(
    picture.tileSize,
    picture.height - Math.floor(tile / columns) * picture.tileSize,
  );
  return new Uint8Array(width * height).fill(tile + 1);
}
