import { showChat, topic } from '../common/chat-page.ts';
import { attempt, element, listItem, user } from '../common/page.ts';
import { chat, messages } from './chat.ts';

showChat(chat(user));
attempt(async () => {
  for await (const { text } of messages(user, topic)) element('#list').append(listItem(text));
});
