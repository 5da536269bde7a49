// The status line and the form of the WebSocket and socket.io chats. Each chat renders its own list
// of messages.
import type { Draft } from './chat-room.ts';
import { attempt, element, showLogin, showStatus } from './page.ts';

type Chat = Parameters<typeof showLogin>[0] & { api: { send(draft: Draft): Promise<unknown> } };

export const topic = new URLSearchParams(location.search).get('topic') ?? 'general';

export function showChat(chat: Chat): void {
  const input = element<HTMLInputElement>('input');
  element('#topic').textContent = `#${topic}`;
  chat.subscribe(showStatus);
  showLogin(chat);

  element('form').onsubmit = (event) => {
    event.preventDefault();
    attempt(async () => {
      await chat.api.send({ topic, text: input.value });
      input.value = '';
    });
  };
}
