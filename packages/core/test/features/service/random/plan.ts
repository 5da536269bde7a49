import {
  between,
  type Random,
  seededRandom,
} from '../../../../src/testing/simulator/sim-random.ts';

export const ENGINES = ['tabs', 'mesh', 'quorum'] as const;
export type Engine = (typeof ENGINES)[number];

/** The faults that a schedule injects. The milder the profile, the fewer errors it tolerates. */
const PROFILES = [
  'handovers',
  'network',
  'pauses',
  'crashes',
  'factories',
  'registration',
  'outages',
  'mixed',
] as const;
export type Profile = (typeof PROFILES)[number];

/** The two list lengths are coprime, so 40 consecutive seeds cover every combination. */
const SIZES = [3, 2, 4, 1, 3];
export const COMBINATIONS = PROFILES.length * SIZES.length;

export interface Plan {
  readonly engine: Engine;
  readonly seed: number;
  readonly profile: Profile;
  readonly ids: readonly string[];
}

export function planFor(engine: Engine, seed: number): Plan {
  const profile = PROFILES[seed % PROFILES.length] as Profile;
  const length = SIZES[seed % SIZES.length] as number;
  const hasNetwork = engine !== 'tabs' && length > 1;
  return {
    engine,
    seed,
    profile: profile === 'network' && !hasNetwork ? 'mixed' : profile,
    ids: Array.from({ length }, (_, index) => `n${index + 1}`),
  };
}

export function injects(plan: Plan, profile: Profile): boolean {
  return plan.profile === profile || plan.profile === 'mixed';
}

export function hasOnlyOutages({ profile, seed }: Plan): boolean {
  return profile === 'outages' && seed % (2 * PROFILES.length) < PROFILES.length;
}

/** A seeded random stream, independent of the simulator's own streams. */
export class Rng {
  readonly #random: Random;

  constructor(seed: number, stream: number) {
    this.#random = seededRandom(seed, 2_000_000 + stream);
  }

  int(min: number, max: number): number {
    return between(this.#random, [min, max]);
  }

  chance(probability: number): boolean {
    return this.#random() < probability;
  }

  pick<const T>(items: readonly T[]): T {
    return items[this.int(0, items.length - 1)] as T;
  }
}
