// Picks where a member's acceptors keep their state: in memory, or in a journal.
import { DoyenError, type FeatureHost, indexedDbJournal, SERVER_ID } from '@doyen/core/internal';
import { replyTo } from '../protocol/acceptor.ts';
import { ownerOf } from '../protocol/ballot.ts';
import type { Definition } from '../protocol/definition.ts';
import { type Counters, SHARED_STORAGE } from '../protocol/environment.ts';
import type { Message, Request } from '../protocol/messages.ts';
import { reportViolation } from './network.ts';
import { JournalStorage, memoryStorage, type Storage, type StorageListener } from './storage.ts';
import { journalProblem, type StorageProblem } from './storage-problems.ts';

export interface AcceptorStorageListener extends Pick<StorageListener, 'onStored'> {
  onSharedReply(reply: Message): void;
  onSharedOpenAttempt(isOpen: boolean): void;
  /** The shared journal is damaged, or a newer release wrote it. */
  onSharedUnreadable(error: DoyenError): void;
  onProblem(problem: StorageProblem): void;
}

export interface StorageOwner {
  readonly node: FeatureHost;
  readonly definition: Definition;
  readonly counters: Counters;
  readonly listener: AcceptorStorageListener;
}

/** @throws DoyenError `unsupported` if the member needs a journal, and its store has none. */
export function openOwnStorage({ node, definition, counters, listener }: StorageOwner): Storage {
  const { topology, platform } = node.engine;
  const { name, operation } = definition;
  const isServer = node.id === SERVER_ID;
  const callbacks = { onStored: listener.onStored, onInvalid: reportInvalid(node) };

  const store =
    topology.kind === 'quorum' ? topology.store : isServer && { journal: topology.journal };
  if (!store) return memoryStorage(topology.kind === 'devices' ? node.instance : null, callbacks);

  const open = store.journal?.bind(store);
  if (!open) {
    throw new DoyenError(
      'unsupported',
      `${operation}: this node's store has no journal() method. Implement it, or use a store from @doyen/core/store.`,
    );
  }

  return new JournalStorage({
    ...callbacks,
    open: () => open(`${node.cluster}\n${node.id}\n${name}`),
    createVoter: () => (isServer ? SERVER_ID : `${node.instance}.${++counters.journal}`),
    clock: platform,
    hasOwnDeadline: isServer,
    onFailure: (code, cause) => listener.onProblem(journalProblem({ name, isServer }, code, cause)),
  });
}

/** The journal that all tabs share, or `null` if the members are not tabs. */
export function openSharedStorage(owner: StorageOwner): JournalStorage | null {
  const { node, definition, listener } = owner;
  const { topology, platform } = node.engine;
  if (topology.kind !== 'tabs') return null;

  const { name } = definition;
  const open = topology.journal ?? indexedDbJournal;
  return new JournalStorage({
    open: () => open(`${node.cluster}\n${name}`),
    createVoter: () => SHARED_STORAGE,
    clock: platform,
    onStored: (request, state) => listener.onSharedReply(replyTo(request as Request, state)),
    onInvalid: reportInvalid(node),
    onOpenAttempt: listener.onSharedOpenAttempt,
    onFull: ({ ballot, sequence }, { message }) =>
      listener.onSharedReply({
        type: 'full',
        ballot,
        sequence,
        reason: message.slice(0, MAX_REASON_LENGTH),
      }),
    onFailure: (code, cause) => {
      const problem = journalProblem({ name, isServer: false }, code, cause);
      listener.onProblem(problem);
      if (code === 'storage-failed') return;
      listener.onSharedUnreadable(new DoyenError(code, problem.message, { cause }));
    },
  });
}

function reportInvalid(node: FeatureHost): StorageListener['onInvalid'] {
  return (request, error) => reportViolation(node, ownerOf(request.ballot), error);
}

const MAX_REASON_LENGTH = 200;
