import { DoyenError, type DoyenNode, type Term } from '@doyen/core';
import { type CallContext, service } from '@doyen/core/service';
import { encodePixels, type Picture } from '../rendering/picture.ts';
import { type Assignment, type Job, openJob } from './job.ts';
import { assignColors } from './member-colors.ts';
import { progressOf } from './progress.ts';
import { Scheduler } from './scheduler.ts';

type Render = (picture: Picture, tile: number) => Promise<Uint8Array>;

/** How often an idle member checks whether another member has lost its lease. */
const IDLE_MS = 500;
/** Shares of the picture's tiles. */
const WELL_BEGUN = 1 / 8;
const NEARLY_FINISHED = 7 / 8;

/**
 * One member's part in rendering the picture: it claims a tile from the leader's `service()`,
 * renders it, and submits it to the `replicated()` job. Both calls carry on across a failover.
 */
export class Computation {
  readonly job: Job;
  readonly #node: DoyenNode;
  readonly #leader;
  #scheduler: Scheduler | null = null;
  #currentTile: number | null = null;

  constructor(node: DoyenNode, firstPicture: Picture) {
    this.#node = node;
    this.job = openJob(node, firstPicture);
    this.#leader = service(node, 'scheduler', (term) => this.#lead(term), {
      idempotent: ['claim'],
    });
  }

  /** Maps in-flight tiles to members. The leader knows all of them, a follower only its own. */
  get inFlight(): ReadonlyMap<number, string> {
    if (this.#scheduler && this.#node.leadership.isSelf) {
      return new Map(this.#scheduler.leases.map(({ tile, member }) => [tile, member]));
    }
    return new Map(this.#currentTile === null ? [] : [[this.#currentTile, this.#node.id]]);
  }

  /** Starts the picture over. */
  async restart(): Promise<void> {
    await this.job.actions.restart().catch(ignoreOutage);
  }

  /** Waits until the picture is partly done. One that is nearly finished starts over first. */
  async reachMiddle(signal: AbortSignal): Promise<void> {
    const share = () => {
      const { done, total } = progressOf(this.job);
      return done / Math.max(total, 1);
    };
    if (share() < NEARLY_FINISHED) return;
    await this.restart();
    while (share() < WELL_BEGUN && !signal.aborted) await nextChange(this.job, IDLE_MS);
  }

  /** Resolves when the job changes, or after a moment without a change. */
  nextChange(): Promise<void> {
    return nextChange(this.job, IDLE_MS);
  }

  /** Renders tiles, one at a time, until `signal` aborts. */
  async contribute(render: Render, signal: AbortSignal): Promise<void> {
    let committed: Promise<unknown> | undefined;
    try {
      while (!signal.aborted) {
        const assignment = await this.#claim(signal);
        this.#currentTile = assignment.tile;
        const pixels = encodePixels(await render(assignment.picture, assignment.tile));
        this.#currentTile = null;
        // Each tile commits while the next one renders, but rendering never gets further ahead.
        await committed;
        committed = this.job.actions.submit({ ...assignment, pixels }).catch(ignoreOutage);
      }
    } catch (error) {
      this.#currentTile = null;
      if (!signal.aborted) throw error;
    }
  }

  async #lead({ epoch, signal }: Term) {
    // Once this resolves, `job.value` includes every tile that earlier leaders accepted.
    await this.job.actions.beginTerm(epoch, { signal });
    void this.#keepMembersColored(signal);

    const scheduler = new Scheduler(this.#node, this.job, epoch);
    this.#scheduler = scheduler;
    return { claim: (_: undefined, call: CallContext) => scheduler.assign(call.from.id) };
  }

  /** Members need a color when they join, and again if a merge replaces the job's state. */
  async #keepMembersColored(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const members = this.#node.members.map(({ id }) => id);
      const { colors } = this.job.value;
      const hasNewOwner = assignColors(colors, members, []).some((id) => !colors.includes(id));
      if (hasNewOwner) await this.job.actions.colorMembers(members).catch(ignoreOutage);

      await nextChange(this.job, IDLE_MS);
    }
  }

  /** Waits until the leader has a tile for this member. */
  async #claim(signal: AbortSignal): Promise<Assignment> {
    for (;;) {
      signal.throwIfAborted();
      const { done, total } = progressOf(this.job);
      if (done < total) {
        const assignment = await this.#leader.claim(undefined, { signal }).catch(ignoreOutage);
        if (assignment) return assignment;
      }
      await nextChange(this.job, IDLE_MS);
    }
  }
}

/** A call can fail if an outage lasts long. Its tile stays unfinished and is assigned again. */
function ignoreOutage(error: unknown): void {
  if (!(error instanceof DoyenError && OUTAGES.includes(error.code))) throw error;
}

const OUTAGES: readonly DoyenError['code'][] = ['timeout', 'interrupted', 'left'];

function nextChange(job: Job, timeoutMs: number): Promise<void> {
  return new Promise((resolve) => {
    const finish = () => {
      clearTimeout(timer);
      job.removeEventListener('change', finish);
      resolve();
    };
    const timer = setTimeout(finish, timeoutMs);
    job.addEventListener('change', finish);
  });
}
