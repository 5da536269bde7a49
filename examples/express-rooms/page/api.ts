import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import type { Listing } from '../definition.ts';
import { forgetBoard, savedBoards } from './copies.ts';

export type Account = { user: string; boards: Listing[] };

/** Polls, which works with any number of instances. Its `data` is `null` if nobody is logged in. */
export const useAccount = () =>
  useQuery({ queryKey: ['account'], queryFn: loadAccount, refetchInterval: 2000, retry: false });

async function loadAccount(): Promise<Account | null> {
  // Read first: a board that is opened during the request may be newer than the response.
  const saved = savedBoards();
  // The next poll waits for this one, so a request that hangs would end the polling.
  const response = await fetch('/api/boards', { signal: AbortSignal.timeout(10_000) });
  if (response.status === 401) return null;
  if (!response.ok) throw new Error(`The server responded with ${response.status}.`);
  const account: Account = await response.json();
  // A device that was closed or offline never got `removed`. Only a list that has loaded proves a deletion.
  for (const { user, id } of saved)
    if (user === account.user && !account.boards.some((board) => board.id === id))
      forgetBoard(user, id).catch(console.error); // the next poll tries again
  return account;
}

export async function send(method: string, path: string, body: object = {}): Promise<void> {
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(`/api${path}`, { method, headers, body: JSON.stringify(body) });
  if (!response.ok) throw new Error(`The server responded with ${response.status}.`);
}

/** Sends a request, and then reloads the account. */
export function useSend() {
  const client = useQueryClient();
  return useMutation({
    mutationFn: (request: Parameters<typeof send>) => send(...request),
    onSuccess: () => client.invalidateQueries(),
  });
}
