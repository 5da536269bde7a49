/**
 * Counts the messages in one direction between two tabs, by channel. The receiver finds its losses
 * by comparing its counts with the sender's (B7e).
 */
export class MessageCounts {
  readonly byChannel = new Map<string, number>();

  of(channel: string): number {
    return this.byChannel.get(channel) ?? 0;
  }

  /**
   * Raises a channel's count, and returns by how much. Other code of the same origin may have sent
   * the arguments, so anything but a name and a higher integer changes nothing.
   */
  raise(channel: unknown, count: unknown): number {
    if (typeof channel !== 'string' || !Number.isSafeInteger(count)) return 0;
    if (!this.byChannel.has(channel) && this.byChannel.size >= MAX_CHANNELS) return 0;

    const increase = (count as number) - this.of(channel);
    if (increase <= 0) return 0;
    this.byChannel.set(channel, count as number);
    return increase;
  }
}

/** Well above the number of channels that a node can listen on. */
const MAX_CHANNELS = 1024;
