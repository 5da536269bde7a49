import { showChat, topic } from '../common/chat-page.ts';
import { element, listItem, user } from '../common/page.ts';
import { chat, follow } from './chat.ts';

showChat(chat(user));
chat(user).subscribe(({ value }) => {
  element('#members').textContent = value.get(topic)?.join(', ') ?? '';
});

const list = element('#list');
/** The `seq` of each message in the list. A message can arrive both live and in the history. */
const shown = new Set<number>();
follow(user, topic, (messages) => {
  for (const { seq, text } of messages.filter((message) => !shown.has(message.seq))) {
    shown.add(seq);
    // The history can arrive after newer messages, so search backward for where this one belongs.
    let previous = list.lastElementChild as HTMLElement | null;
    while (previous && Number(previous.dataset['seq']) > seq)
      previous = previous.previousElementSibling as HTMLElement | null;
    const item = listItem(text);
    item.dataset['seq'] = `${seq}`;
    if (previous) previous.after(item);
    else list.prepend(item);
  }
});
