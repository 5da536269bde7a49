/**
 * Returns the suspicion level after `silenceMs`: -log10 of the probability that a heartbeat is
 * still to come (Hayashibara et al. 2004). Uses Akka's logistic approximation of the normal
 * distribution.
 */
export function phi(silenceMs, meanMs, deviationMs) {
  const y = (silenceMs - meanMs) / deviationMs;
  const e = Math.exp(-y * (1.5976 + 0.070566 * y * y));
  const later = silenceMs > meanMs ? e / (1 + e) : 1 - 1 / (1 + e);
  // Normalize the -0 that results when the exponential overflows.
  return -Math.log10(later) || 0;
}

/** Akka's `PhiAccrualFailureDetector` for one peer. */
export class PhiDetector {
  #options;
  #intervalsMs;
  #lastAt = null;

  constructor(options) {
    this.#options = options;
    const { firstEstimateMs } = options;
    // Akka seeds the history with two synthetic samples.
    this.#intervalsMs = [firstEstimateMs * 0.75, firstEstimateMs * 1.25];
  }

  get lastAt() {
    return this.#lastAt;
  }

  onHeartbeat(now) {
    // Exclude outages from the interval history.
    if (this.#lastAt !== null && this.isAvailable(now)) {
      this.#intervalsMs.push(now - this.#lastAt);
      if (this.#intervalsMs.length > this.#options.maxSamples) this.#intervalsMs.shift();
    }
    this.#lastAt = now;
  }

  isAvailable(now) {
    return this.phi(now) < this.#options.threshold;
  }

  phi(now) {
    if (this.#lastAt === null) return 0;
    const { acceptablePauseMs, minDeviationMs } = this.#options;
    const { mean, deviation } = moments(this.#intervalsMs);
    return phi(now - this.#lastAt, mean + acceptablePauseMs, Math.max(deviation, minDeviationMs));
  }
}

function moments(values) {
  let sum = 0;
  let squares = 0;
  for (const value of values) {
    sum += value;
    squares += value * value;
  }
  const mean = sum / values.length;
  return { mean, deviation: Math.sqrt(Math.max(0, squares / values.length - mean * mean)) };
}
