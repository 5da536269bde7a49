import type { DoyenError } from '../base/error.ts';
import type { FaultCode } from '../base/fault.ts';
import type { Member } from '../base/member.ts';
import type { Engine, EngineEvent } from './engine.ts';
import type { ServiceInspection } from './inspection.ts';
import type { LeadTerm } from './term.ts';

/**
 * The hooks through which services and shared state take part in a node's lifecycle. They are attached
 * on first use, so an application that only elects a leader does not bundle them.
 */
export interface Extension {
  /** Receives every engine event before the application's listeners do. */
  onEvent(event: EngineEvent): void;
  /** This node leads: it was elected, or its handover failed. May be called repeatedly. */
  start(): void;
  /** Leader work must wait for this promise. `undefined` when nothing is being recovered. */
  readonly recovery: Promise<void> | undefined;
  /** Whether a service that works here is known to fail on a member. */
  wouldFailOn(member: Member): boolean;
  /** A planned handover begins. Returns a promise while running calls have yet to finish. */
  drain(reason: DoyenError): Promise<void> | undefined;
  /** The node is leaving, so running calls are interrupted immediately. */
  stop(reason: DoyenError): void;
  /** Sends everything that is buffered. Returns a promise while acknowledgments are outstanding. */
  flush(): Promise<void> | undefined;
  inspect(): ServiceInspection;
}

/** What an {@link Extension} may use of its node. */
export interface ExtensionHost {
  readonly engine: Engine;
  readonly instance: string;
  /** Creates a handle for this node's term, with a signal that the caller controls. */
  createTerm(epoch: number): LeadTerm;
  /** Starts a planned handover, like `leadership.transfer()`. */
  transfer(memberId: string): Promise<void>;
  fault(code: FaultCode, message: string, cause?: unknown): void;
  /** Writes to the debug log, if it is enabled. */
  readonly log: ((message: string) => void) | undefined;
}

/**
 * A node without an extension answers each packet with an empty message, much like ICMP's "port
 * unreachable", so that the sender does not wait for it.
 */
export function isBounce(data: unknown): boolean {
  return ArrayBuffer.isView(data) && data.byteLength === 0;
}
