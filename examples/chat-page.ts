// The page of the WebSocket and socket.io chats.
import { attempt, element, listItem, showLogin, showStatus } from './page.ts';
import type * as Chat from './websocket/chat.ts';

export function showChat({ chat, messages }: typeof Chat): void {
  const topic = new URLSearchParams(location.search).get('topic') ?? 'general';
  const input = element<HTMLInputElement>('input');
  element('#topic').textContent = `#${topic}`;
  chat.subscribe(showStatus);
  showLogin(chat);

  let after = 0;
  let isReading = false;
  async function read() {
    isReading = true;
    try {
      for await (const { seq, text } of messages(topic, after)) {
        after = seq;
        element('#list').append(listItem(text));
      }
    } finally {
      isReading = false;
    }
  }
  // The stream outlives outages, but a rejected token ends it, so start it again after a login.
  chat.subscribe(({ status }) => status === 'ready' && !isReading && attempt(read));

  element('form').onsubmit = (event) => {
    event.preventDefault();
    attempt(async () => {
      await chat.api.send({ topic, text: input.value });
      input.value = '';
    });
  };
}
