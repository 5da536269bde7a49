import { attempt, element, listItem, showStatus } from '../page.ts';
import { chat, messages } from './chat.ts';

const topic = new URLSearchParams(location.search).get('topic') ?? 'general';
const input = element<HTMLInputElement>('input');

element('#topic').textContent = `#${topic}`;
chat.subscribe(showStatus);

attempt(async () => {
  for await (const { text } of messages(topic)) element('#list').append(listItem(text));
});

element('form').onsubmit = (event) => {
  event.preventDefault();
  attempt(async () => {
    await chat.api.send({ topic, text: input.value });
    input.value = '';
  });
};
