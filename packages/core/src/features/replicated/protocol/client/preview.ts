import type { Json } from '../../value/json.ts';
import { replayAction, runAction, sealActions } from '../actions.ts';
import type { Definition } from '../definition.ts';
import type { Call, Caller, LoggedCall, OpenSnapshot, Snapshot } from '../snapshot.ts';

/** A pending call of this member, and the user who made it. */
export interface OwnCall {
  readonly call: Call;
  readonly user: string;
}

/** Everything that a preview depends on. */
export interface PreviewInput {
  readonly base: Snapshot;
  readonly definition: Definition;
  readonly backlog: readonly LoggedCall[];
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

  valueOf({ base, definition, backlog, pending, self, online, time }: PreviewInput): Json {
    // A call of this page is also in the backlog if a sibling tab saw it commit before a merge.
    const replayedId = backlog.findLast(({ from }) => from.instance === self.instance)?.id ?? 0;
    const users = new Map(pending.map(({ call, user }) => [call, user]));
    const calls: readonly (Call | LoggedCall)[] = [
      ...backlog.filter(({ error }) => error === undefined),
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
