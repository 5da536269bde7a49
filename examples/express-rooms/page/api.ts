import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import type { Listing } from '../definition.ts';
import { forgetBoard, savedBoards } from './copies.ts';

export type Account = { user: string; boards: Listing[] };

/**
 * Queries the user's account. Its `data` is `null` if nobody is logged in. It polls, so the
 * server's instances do not have to notify each other of changes to the list.
 */
export const useAccount = () =>
  useQuery({ queryKey: ['account'], queryFn: loadAccount, refetchInterval: 2000, retry: false });

async function loadAccount(): Promise<Account | null> {
  // List the saved boards before sending the request. A board that is created and opened in the
  // meantime may be missing from the response, and would be mistaken for a deleted one.
  const saved = savedBoards();
  // The next poll waits for this one, so a request that hangs would end the polling.
  const signal = AbortSignal.timeout(10_000);
  const response = await fetch('/api/boards', { signal, cache: 'no-store' });
  if (response.status === 401) return null;
  if (!response.ok) throw new Error(`The server responded with ${response.status}.`);
  const account: Account = await response.json();
  // A device that was closed or offline when a board was deleted never got the `removed` error, so
  // delete the copies of boards that the server no longer lists.
  for (const { user, id } of saved) {
    if (user !== account.user) continue;
    const isListed = account.boards.some((board) => board.id === id);
    // If this fails, the next poll tries again.
    if (!isListed) forgetBoard(user, id).catch(console.error);
  }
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
