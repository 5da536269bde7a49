/**
 * Remembers which nodes one URL of a list has led to, in order to recognize a load balancer (W8i).
 */
export class UrlHistory {
  /** Whether the URL has been seen to lead to several nodes that run at the same time. */
  isBalanced = false;
  readonly #self: string;
  readonly #isOnlyUrl: boolean;
  /** The most recent instances, oldest first. */
  readonly #instances: string[] = [];

  constructor(self: string, isOnlyUrl: boolean) {
    this.#self = self;
    this.#isOnlyUrl = isOnlyUrl;
  }

  /**
   * Records where the URL has led. Returns true the first time that this reveals a load balancer.
   */
  add(instance: string): boolean {
    const instances = this.#instances;
    if (this.isBalanced || instance === instances.at(-1)) return false;

    // A restart or a late DNS update also changes where a URL leads, but does not change it back.
    const hasReturned = instances.includes(instance);
    instances.push(instance);
    if (instances.length > REMEMBERED_INSTANCES) instances.shift();

    // A working link is not dialed again, so it can take days to see an instance return. There is
    // an earlier sign: a node's only URL leads both to itself and to others only if it is balanced.
    const isShared = this.#isOnlyUrl && instances.length > 1 && instances.includes(this.#self);
    this.isBalanced = hasReturned || isShared;
    return this.isBalanced;
  }
}

const REMEMBERED_INSTANCES = 16;
