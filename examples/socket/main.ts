import { showChat, topic } from '../chat-page.ts';
import { element, listItem, user } from '../page.ts';
import { chat, follow } from './chat.ts';

showChat(chat(user));

/** By `seq`, because a message can be both in the history and among the new ones. */
const items = new Map<number, HTMLLIElement>();
follow(user, topic, (messages) => {
  for (const { seq, text } of messages) if (!items.has(seq)) items.set(seq, listItem(text));
  const sorted = [...items].sort(([a], [b]) => a - b);
  element('#list').replaceChildren(...sorted.map(([, item]) => item));
});
