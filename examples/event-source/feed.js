import { state } from '@doyen/core/service';
import { join } from '@doyen/core/tabs';

const MAX_MESSAGES = 100;

/**
 * Shares the leader's `EventSource` with every tab. `feed.value` is `{ status, messages }`, and
 * `feed.subscribe()` reports changes.
 */
export async function openFeed(url) {
  const node = await join({ cluster: `feed of ${url}` });
  const feed = state(node, 'feed', { status: 'connecting', messages: [] });
  void node.leadership.lead((term) => {
    // Continue from the last message that the previous leader published.
    const source = new EventSource(`${url}?after=${feed.value.messages.at(-1)?.id ?? ''}`);
    const change = (values) => feed.set(term, { ...feed.value, ...values });
    source.onopen = () => change({ status: 'open' });
    source.onerror = () => change({ status: 'connecting' });
    source.onmessage = ({ lastEventId: id, data }) =>
      change({ messages: [...feed.value.messages, { id, data }].slice(-MAX_MESSAGES) });
    term.signal.addEventListener('abort', () => source.close());
  });
  return { node, feed };
}
