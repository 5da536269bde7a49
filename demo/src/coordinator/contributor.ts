import type { Checkpoint } from './checkpoint.ts';
import type { LeaderMessage, MemberMessage, TileMessage } from './message.ts';
import { isTile, type Picture } from './picture.ts';

export interface ContributorOptions {
  readonly checkpoint: Checkpoint;
  /** Computes a tile. Rejects if the tile cannot be finished. */
  readonly render: (picture: Picture, tile: number) => Promise<Uint8Array>;
  /** Sends to a member, or to the current leader if `to` is `null`. Returns `false` on failure. */
  readonly send: (to: string | null, message: MemberMessage) => boolean;
}

interface Job {
  readonly picture: Picture;
  readonly key: string;
  readonly tile: number;
  readonly epoch: number;
}

/** More than a leader ever assigns. */
const MAX_JOBS = 16;
/** Caps the results buffered during an election. There is usually just one. */
const MAX_UNSENT = 16;

/**
 * Runs on every member, including the leader. Computes assigned tiles one at a time, stores all
 * accepted tiles, and sends them to a new leader on request.
 */
export class Contributor {
  readonly #options: ContributorOptions;
  #jobs: Job[] = [];
  #unsent: MemberMessage[] = [];
  #current: Job | null = null;
  #isWorking = false;
  #ended = false;

  constructor(options: ContributorOptions) {
    this.#options = options;
  }

  /** The tile being computed. */
  get current(): number | null {
    return this.#current?.tile ?? null;
  }

  /** Stops accepting work. */
  end(): void {
    this.#ended = true;
    this.#jobs = [];
    this.#unsent = [];
  }

  receive(from: string, message: LeaderMessage, epoch: number): void {
    if (this.#ended) return;
    if (message.type === 'assign') this.#takeJob(message, epoch);
    else if (message.type === 'survey') this.#answerSurvey(from, message);
    else if (message.type === 'tile') this.#takeTile(message);
    else this.#handOver(from, message);
  }

  /**
   * Drops queued jobs from earlier epochs, whose results would be rejected. Finished and running
   * jobs are still submitted for the leader to judge.
   */
  leaderChanged(oldestWantedEpoch: number, isKnown: boolean): void {
    this.#jobs = this.#jobs.filter((job) => job.epoch >= oldestWantedEpoch);
    if (!isKnown) return;
    const unsent = this.#unsent;
    this.#unsent = [];
    for (const message of unsent) this.#submit(message);
  }

  #takeJob(message: LeaderMessage & { type: 'assign' }, epoch: number): void {
    const { picture, key } = this.#options.checkpoint;
    if (!picture || message.key !== key || !isTile(picture, message.tile)) return;
    this.#jobs = this.#jobs.filter((job) => job.key === key);
    const job = { picture, key, tile: message.tile, epoch };
    if (this.#jobs.length >= MAX_JOBS || this.#has(job)) return;
    this.#jobs.push(job);
    if (!this.#isWorking) void this.#work();
  }

  #has({ key, tile, epoch }: Job): boolean {
    return [this.#current, ...this.#jobs].some(
      (job) => job?.key === key && job.tile === tile && job.epoch === epoch,
    );
  }

  /**
   * Drains the job queue. On the leader, `#submit` synchronously assigns the next job, so
   * `#isWorking` guards against reentry.
   */
  async #work(): Promise<void> {
    this.#isWorking = true;
    for (let job = this.#jobs.shift(); job && !this.#ended; job = this.#jobs.shift()) {
      this.#current = job;
      const pixels = await this.#options.render(job.picture, job.tile).catch(() => null);
      this.#current = null;
      const { key, tile, epoch } = job;
      if (pixels && !this.#ended) this.#submit({ type: 'result', key, tile, epoch, pixels });
    }
    this.#isWorking = false;
  }

  #submit(message: MemberMessage): void {
    if (this.#options.send(null, message) || this.#unsent.length >= MAX_UNSENT) return;
    this.#unsent.push(message);
  }

  #answerSurvey(leader: string, survey: LeaderMessage & { type: 'survey' }): void {
    const { checkpoint } = this.#options;
    const own = checkpoint.picture;
    const isOlder = survey.picture && own && survey.picture.revision < own.revision;
    if (survey.picture && !isOlder) checkpoint.show(survey.picture);
    checkpoint.learnRefused(survey.refusedStale);
    if (!survey.everybody && !isOlder && checkpoint.done === survey.done) return;
    const { picture } = checkpoint;
    this.#options.send(leader, { type: 'inventory', picture, epochs: checkpoint.inventory() });
  }

  #takeTile(message: TileMessage): void {
    const { checkpoint } = this.#options;
    const { picture } = checkpoint;
    checkpoint.learnRefused(message.refusedStale);
    if (!picture || message.key !== checkpoint.key || !isTile(picture, message.id)) return;
    const { id, epoch, by, computed, pixels } = message;
    checkpoint.accept({ id, epoch, by, computed }, pixels);
  }

  #handOver(leader: string, message: LeaderMessage & { type: 'want' }): void {
    const { checkpoint } = this.#options;
    if (message.key !== checkpoint.key) return;
    for (const id of message.tiles) {
      const tile = checkpoint.get(id);
      if (!tile) continue;
      const { key, refusedStale } = checkpoint;
      const { record, pixels } = tile;
      this.#options.send(leader, { type: 'tile', key, ...record, refusedStale, pixels });
    }
  }
}
