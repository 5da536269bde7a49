import { type Context, shared } from '@doyen/core/shared';

interface Feed {
  readonly isOpen: boolean;
  readonly messages: readonly { id: string; data: string }[];
}

const MAX_MESSAGES = 100;

/** Runs in the leading tab only, and continues after the previous leader's last message. */
function connect({ previous: { messages }, publish, signal }: Context<Feed>) {
  const source = new EventSource(`/api/events?after=${messages.at(-1)?.id ?? ''}`);
  source.onopen = () => publish({ isOpen: true, messages });
  source.onerror = () => publish({ isOpen: false, messages });
  source.onmessage = ({ lastEventId: id, data }) => {
    messages = [...messages, { id, data }].slice(-MAX_MESSAGES);
    publish({ isOpen: true, messages });
  };
  signal.onabort = () => source.close();
}

export const feed = shared('feed', connect, { initial: { isOpen: false, messages: [] } });
