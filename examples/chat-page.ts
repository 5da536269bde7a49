// The page of the WebSocket and socket.io chats.
import { attempt, element, listItem, showLogin, showStatus, user } from './page.ts';
import type * as Chat from './websocket/chat.ts';

export function showChat({ chat, messages }: typeof Chat): void {
  const topic = new URLSearchParams(location.search).get('topic') ?? 'general';
  const input = element<HTMLInputElement>('input');
  element('#topic').textContent = `#${topic}`;
  chat(user).subscribe(showStatus);
  showLogin(chat(user));
  attempt(async () => {
    for await (const { text } of messages(user, topic)) element('#list').append(listItem(text));
  });

  element('form').onsubmit = (event) => {
    event.preventDefault();
    attempt(async () => {
      await chat(user).api.send({ topic, text: input.value });
      input.value = '';
    });
  };
}
