/** Identifies the cause of a {@link ProviderFault}. */
export type ProviderFaultCode =
  /** A member sent invalid data, which was ignored. Check what the sender runs. */
  | 'malformed'
  /**
   * Yjs rejected an update, or a document or awareness observer threw. Fix the error in `cause`.
   */
  | 'apply-failed'
  /** A message to a member exceeded 16 MiB and was not sent. Split the document. */
  | 'too-large';

/** A nonfatal problem. The provider keeps running. */
export interface ProviderFault {
  readonly code: ProviderFaultCode;
  readonly message: string;
  /** The ID of the member involved. */
  readonly member?: string;
  /** The underlying error. */
  readonly cause?: unknown;
}
