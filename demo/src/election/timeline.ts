/** A period in one member's lane. Times are from `performance.now()`. */
export interface Span {
  readonly member: string;
  readonly kind: 'job' | 'crashed' | 'paused';
  readonly epoch: number;
  readonly from: number;
  /** `Infinity` while it lasts. */
  to: number;
}

export const WINDOW_MS = 30_000;

/** What each member has been doing recently. */
export class Timeline {
  /** In the order in which they began. */
  spans: readonly Span[] = [];

  /** Ends the member's current span, and begins another. */
  begin(span: Pick<Span, 'member' | 'kind' | 'epoch'>): Span {
    this.end(span.member);

    const now = performance.now();
    const begun = { ...span, from: now, to: Infinity };
    this.spans = [...this.spans.filter(({ to }) => to > now - WINDOW_MS), begun];
    return begun;
  }

  end(member: string): void {
    const span = this.spans.find((each) => each.member === member && each.to === Infinity);
    if (span) span.to = performance.now();
  }

  /** The jobs that are running now. */
  get jobs(): Span[] {
    return this.spans.filter(({ kind, to }) => kind === 'job' && to === Infinity);
  }
}
