/** A message from the page to a member's worker. */
export type Command =
  | { type: 'join'; cluster: string; id: string; initialCount: number }
  | { type: 'add' }
  | { type: 'leave' }
  | { type: 'hang'; durationMs: number };

/** A message from a member's worker to the page. */
export type Report =
  | { type: 'update'; count: number; epoch: number; isLeader: boolean }
  | { type: 'left' }
  | { type: 'resumed' }
  | { type: 'failed'; message: string };
