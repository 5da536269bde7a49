import { type EventEmitter, on } from 'node:events';
import { initTRPC, TRPCError, tracked } from '@trpc/server';
import { z } from 'zod';
import type { ChatRoom } from '../common/chat-room.ts';

const t = initTRPC.context<{ user: string | null; room: ChatRoom; posts: EventEmitter }>().create({
  // Without these, a client cannot tell a quiet feed from a dead network.
  sse: {
    ping: { enabled: true, intervalMs: 5000 },
    client: { reconnectAfterInactivityMs: 15_000 },
  },
});

// A tab that the previous user has left open must not continue with the next user's cookie.
const asUser = t.procedure.input(z.object({ user: z.string() })).use(({ ctx, input, next }) => {
  if (input.user !== ctx.user) throw new TRPCError({ code: 'UNAUTHORIZED' });
  return next();
});

export const router = t.router({
  // With a database, read both in one transaction. The cursor of an empty log is "0".
  snapshot: asUser.query(({ ctx: { room } }) => ({
    messages: room.read({ topic: 'general', after: 0 }).map(({ text }) => text),
    cursor: String(room.lastSeq),
  })),

  onMessage: asUser
    .input(z.object({ lastEventId: z.string().nullish() }))
    .subscription(async function* ({ ctx: { room, posts }, input, signal }) {
      // Listen first, and send only from the log, so that a post during the replay is sent once.
      const changes = on(posts, 'post', { signal });
      let after = Number(input.lastEventId ?? room.lastSeq);

      try {
        while (room.canReplay(after)) {
          for (const { seq, text } of room.read({ topic: 'general', after })) {
            yield tracked(String(seq), text);
            after = seq;
          }
          await changes.next();
        }
        throw new TRPCError({ code: 'PRECONDITION_FAILED', message: 'The cursor has expired' });
      } finally {
        await changes.return?.();
      }
    }),
});

export type AppRouter = typeof router;
