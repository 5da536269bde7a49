import type { RoomOptions } from './options.ts';
import type { Actions } from './replicated/index.ts';

/** What a room's pages and its server must agree on. */
export interface RoomDefinition<State, A extends Actions<State>>
  extends Pick<
    RoomOptions<State, A>,
    'initial' | 'actions' | 'overwrite' | 'version' | 'migrate'
  > {}

/**
 * Defines a room's state and actions, so that TypeScript infers each action's `draft` and `call`.
 *
 * Call it at module level. An action runs on the host or the server, so it may use only its
 * arguments, and never a component's props or state.
 *
 * @returns Its argument. Spread it into `joinRoom()`, `createRoomServer()` or `durableRoom()`,
 * which validate it.
 * @example
 * export const cinema = defineRoom({
 *   initial: { sold: {} as Record<string, string> },
 *   actions: {
 *     buy(draft, seat: string, call) {
 *       if (draft.sold[seat]) throw new Error('Seat taken');
 *       draft.sold[seat] = call.from.user;
 *     },
 *   },
 * });
 */
export function defineRoom<State extends object, A extends Actions<State>>(
  definition: RoomDefinition<State, A>,
): RoomDefinition<State, A> {
  return definition;
}
