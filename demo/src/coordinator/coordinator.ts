import { Assignments } from './assignments.ts';
import type { Checkpoint } from './checkpoint.ts';
import type { LeaderMessage, MemberMessage, TileMessage } from './message.ts';
import { isTile, type Picture, pictureKey } from './picture.ts';

export interface CoordinatorOptions {
  /** Id of this node. */
  readonly self: string;
  /** The epoch of the term that this coordinator serves. */
  readonly epoch: number;
  readonly checkpoint: Checkpoint;
  /** The picture to start if no member has one. */
  readonly firstPicture: Picture;
  /** Sends to a member, or broadcasts if `to` is `null`. Returns `false` if it was dropped. */
  readonly send: (to: string | null, message: LeaderMessage) => boolean;
  readonly now: number;
}

/** How long to wait for replies to the first survey. A late reply only causes recomputation. */
const COLLECT_MS = 1_000;
/** Periodic surveys recover from lost messages. */
const SURVEY_INTERVAL_MS = 1_000;
/** Paces a late joiner's catch-up so that it does not saturate the link. */
const TILES_PER_TICK = 24;

/**
 * Runs on the leader for one term. Collects finished tiles from the members, assigns the rest,
 * rejects results from other epochs, and broadcasts each accepted tile.
 */
export class Coordinator {
  readonly #options: CoordinatorOptions;
  readonly #checkpoint: Checkpoint;
  readonly #assignments = new Assignments();
  /** Live members that can take work, including this node. */
  #crew = new Set<string>();
  /** Members that still owe an inventory (`null`) or requested tiles. */
  #awaited = new Map<string, Set<number> | null>();
  /** Tiles still to be sent to each member. */
  #backlog = new Map<string, number[]>();
  #collecting = true;
  #collectUntil: number;
  #nextSurvey: number;

  constructor(options: CoordinatorOptions) {
    this.#options = options;
    this.#checkpoint = options.checkpoint;
    this.#collectUntil = options.now + COLLECT_MS;
    this.#nextSurvey = options.now + SURVEY_INTERVAL_MS;
  }

  get inFlight(): ReadonlyMap<number, { readonly member: string }> {
    return this.#assignments.tiles;
  }

  /** Requests every member's inventory. */
  start(others: readonly string[], now: number): void {
    this.#crew = new Set([this.#options.self, ...others]);
    for (const member of others) this.#awaited.set(member, null);
    this.#survey(null, true);
    this.#advance(now);
  }

  /** Handles a member that joined or is no longer suspect. */
  welcome(member: string, now: number): void {
    this.#crew.add(member);
    if (this.#collecting) this.#awaited.set(member, null);
    this.#survey(member, true);
    this.#advance(now);
  }

  /** Reassigns a departed or suspect member's tiles within the same epoch. */
  lose(member: string, now: number): void {
    this.#crew.delete(member);
    this.#awaited.delete(member);
    this.#backlog.delete(member);
    this.#assignments.release(member);
    this.#advance(now);
  }

  /** Counts a former leader's message that the channel dropped as stale. */
  staleDropped(): void {
    this.#checkpoint.countRefused();
  }

  restart(now: number): void {
    const { picture } = this.#checkpoint;
    if (!picture || this.#collecting) return;
    this.#show({ ...picture, revision: picture.revision + 1 });
    this.#survey(null, false);
    this.#advance(now);
  }

  receive(from: string, message: MemberMessage, now: number): void {
    if (message.type === 'result') this.#takeResult(from, message);
    else if (message.type === 'inventory') this.#takeInventory(from, message);
    else if (message.type === 'tile') this.#takeHeldTile(from, message);
    else this.restart(now);
    this.#advance(now);
  }

  /** Call about every 100 ms. A lower rate only slows recovery. */
  tick(now: number): void {
    this.#assignments.expire(now);
    if (now >= this.#nextSurvey) {
      this.#nextSurvey = now + SURVEY_INTERVAL_MS;
      this.#survey(null, false);
      this.#assignAgain(now);
    }
    this.#sendBacklogs();
    this.#advance(now);
  }

  #advance(now: number): void {
    if (this.#collecting) this.#endCollecting(now);
    if (!this.#collecting) this.#handOut(now);
  }

  #endCollecting(now: number): void {
    if (this.#awaited.size > 0 && now < this.#collectUntil) return;
    this.#collecting = false;
    this.#awaited.clear();
    if (!this.#checkpoint.picture) this.#show(this.#options.firstPicture);
    this.#survey(null, false);
  }

  #handOut(now: number): void {
    const free = this.#checkpoint.missing().filter((tile) => !this.#assignments.has(tile));
    let handedOut = true;
    while (free.length > 0 && handedOut) {
      handedOut = false;
      for (const member of this.#crew) {
        const [tile] = free;
        if (tile === undefined || !this.#assignments.hasRoom(member)) continue;
        if (!this.#assign(tile, member)) continue;
        this.#assignments.add(tile, member, now);
        free.shift();
        handedOut = true;
      }
    }
  }

  #assign(tile: number, member: string): boolean {
    return this.#send(member, { type: 'assign', key: this.#checkpoint.key, tile });
  }

  /** Resends assignments in case they were lost. Members ignore duplicates. */
  #assignAgain(now: number): void {
    for (const { tile, member } of this.#assignments.olderThan(SURVEY_INTERVAL_MS, now)) {
      this.#assign(tile, member);
    }
  }

  #takeResult(from: string, message: MemberMessage & { type: 'result' }): void {
    const { key, tile, epoch, pixels } = message;
    const checkpoint = this.#checkpoint;
    const fits = checkpoint.picture && key === checkpoint.key && isTile(checkpoint.picture, tile);
    if (epoch < this.#options.epoch) {
      checkpoint.countRefused();
      if (fits) checkpoint.countAttempt(tile);
    }
    if (!fits || epoch !== this.#options.epoch) return;
    this.#assignments.finish(tile);
    const record = { id: tile, epoch, by: from, computed: checkpoint.computed(tile) + 1 };
    if (checkpoint.has(tile)) checkpoint.countAttempt(tile);
    else if (checkpoint.accept(record, pixels)) this.#sendTile(null, tile);
  }

  #takeInventory(from: string, message: MemberMessage & { type: 'inventory' }): void {
    const { picture, epochs } = message;
    if (picture && this.#isNewer(picture)) this.#show(picture);
    const same = picture !== null && pictureKey(picture) === this.#checkpoint.key;
    const held = same ? epochs : [];
    if (this.#collecting && this.#awaited.has(from)) this.#want(from, held);
    const { total } = this.#checkpoint;
    const lacking = Array.from({ length: total }, (_, tile) => tile).filter((tile) => {
      const record = this.#checkpoint.get(tile)?.record;
      return record !== undefined && record.epoch !== held[tile];
    });
    if (lacking.length > 0) this.#backlog.set(from, lacking);
  }

  /** Requests missing tiles. Only runs before work starts; later, old-epoch tiles are stale. */
  #want(from: string, held: readonly number[]): void {
    const asked = new Set([...this.#awaited.values()].flatMap((tiles) => [...(tiles ?? [])]));
    const tiles = this.#checkpoint.missing().filter((tile) => held[tile] && !asked.has(tile));
    if (tiles.length === 0) this.#awaited.delete(from);
    else if (this.#send(from, { type: 'want', key: this.#checkpoint.key, tiles })) {
      this.#awaited.set(from, new Set(tiles));
    }
  }

  #takeHeldTile(from: string, message: TileMessage): void {
    const awaited = this.#awaited.get(from);
    if (message.key !== this.#checkpoint.key || !awaited?.delete(message.id)) return;
    const { id, epoch, by, computed, pixels } = message;
    this.#checkpoint.learnRefused(message.refusedStale);
    if (!this.#checkpoint.has(id) && epoch < this.#options.epoch) {
      if (this.#checkpoint.accept({ id, epoch, by, computed }, pixels)) this.#sendTile(null, id);
    }
    if (awaited.size === 0) this.#awaited.delete(from);
  }

  #isNewer(picture: Picture): boolean {
    const own = this.#checkpoint.picture;
    return own === null || picture.revision > own.revision;
  }

  #show(picture: Picture): void {
    this.#checkpoint.show(picture);
    this.#assignments.clear();
    this.#backlog.clear();
  }

  #survey(to: string | null, everybody: boolean): void {
    const { picture, done, refusedStale } = this.#checkpoint;
    this.#send(to, { type: 'survey', picture, done, refusedStale, everybody });
  }

  #sendTile(to: string | null, id: number): boolean {
    const tile = this.#checkpoint.get(id);
    if (!tile) return true;
    const { key, refusedStale } = this.#checkpoint;
    return this.#send(to, { type: 'tile', key, ...tile.record, refusedStale, pixels: tile.pixels });
  }

  #sendBacklogs(): void {
    for (const [member, tiles] of this.#backlog) {
      for (let sent = 0; sent < TILES_PER_TICK && tiles[0] !== undefined; sent += 1) {
        if (!this.#sendTile(member, tiles[0])) break;
        tiles.shift();
      }
      if (tiles.length === 0) this.#backlog.delete(member);
    }
  }

  #send(to: string | null, message: LeaderMessage): boolean {
    return this.#options.send(to, message);
  }
}
