import { useShared } from '@doyen/react';
import { useQuery, useQueryClient } from '@tanstack/react-query';
import { useEffect } from 'react';
import type { Message } from '../chat-room.ts';
import { graphql } from './graphql.ts';

const queryKey = ['messages'];

export function useMessages() {
  const queries = useQueryClient();
  // A rejected token ends the subscription, so start it again after a login.
  const isStopped = useShared(graphql).status === 'error';

  useEffect(() => {
    if (isStopped) return;
    const mounted = new AbortController();
    let isStale = false;
    let isRefetching = false;
    /** Changes during a refetch cause one more. If each restarted it, a busy list would never load. */
    async function refetch() {
      isStale = true;
      if (isRefetching) return;
      isRefetching = true;
      while (isStale && !mounted.signal.aborted) {
        isStale = false;
        await queries.cancelQueries({ queryKey }); // another fetch may predate the change
        await queries.invalidateQueries({ queryKey });
      }
      isRefetching = false;
    }
    async function follow() {
      const options = { signal: mounted.signal, onRestart: refetch };
      const changes = graphql.api.subscribe({ query: 'subscription { posted }' }, options);
      for await (const _ of changes) void refetch();
    }
    follow().catch((error) => mounted.signal.aborted || console.warn(error));
    void refetch();
    return () => mounted.abort();
  }, [queries, isStopped]);

  return useQuery({
    queryKey,
    async queryFn({ signal }) {
      const data = await graphql.api.request({ query: '{ messages { seq text } }' }, { signal });
      return (data as { messages: Message[] }).messages;
    },
  });
}
