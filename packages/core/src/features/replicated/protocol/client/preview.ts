import type { Json } from '../../value/json.ts';
import { replayAction, runAction, sealActions } from '../actions.ts';
import { findCaller } from '../callers.ts';
import type { Definition } from '../definition.ts';
import type { Call, Caller, LoggedCall, OpenSnapshot, Snapshot } from '../snapshot.ts';
import type { Backlog } from './backlog.ts';

/** A pending call of this member, and the user who made it. */
export interface OwnCall {
  readonly call: Call;
  readonly user: string;
}

/** Everything that a preview depends on. */
export interface PreviewInput {
  readonly base: Snapshot;
  readonly definition: Definition;
  readonly backlog: Backlog | null;
  readonly pending: readonly OwnCall[];
  readonly self: Caller;
  readonly online: readonly string[];
  readonly time: number;
}

/**
 * Runs the calls that are still on their way over the committed value, ignoring errors (R22). It keeps
 * its last result, which is therefore stable, and which a further call only extends.
 */
export class Preview {
  #last: { base: Snapshot; user: string; calls: readonly Call[]; result: Snapshot } | undefined;

  valueOf(input: PreviewInput): Json {
    const { definition, backlog, pending, self, online, time } = input;
    const former = backlog?.longReplay?.former;
    const base = former?.version === definition.version ? former : input.base;
    const replays = backlog && !backlog.longReplay ? backlog.calls : [];
    // A call of this page is also among the replays, or in `former`, if a sibling tab saw it commit before a merge.
    const replayed = replays.findLast(({ from }) => from.instance === self.instance);
    const replayedId = (replayed ?? findCaller(base, self.instance))?.id ?? 0;
    const users = new Map(pending.map(({ call, user }) => [call, user]));
    const calls: readonly (Call | LoggedCall)[] = [
      ...replays.filter(({ error }) => error === undefined),
      ...[...users.keys()].filter(({ id }) => id > replayedId),
    ];
    const last = this.#last;
    const canExtend =
      last?.base.value === base.value &&
      last.user === self.user &&
      last.calls.every((call, at) => call === calls[at]);
    const start = canExtend ? last.result : base;
    let open: OpenSnapshot = { ...start, time };
    for (const call of calls.slice(canExtend ? last.calls.length : 0)) {
      const from = 'from' in call ? call.from : { ...self, user: users.get(call) ?? self.user };
      const origin = { id: `${from.instance}/${call.id}`, from, online, isPreview: true };
      ({ snapshot: open } =
        'from' in call
          ? replayAction(open, definition, call, origin)
          : runAction(open, definition, call, origin));
    }
    const result = sealActions(start, open);
    this.#last = { base, user: self.user, calls, result };
    return result.value;
  }
}
