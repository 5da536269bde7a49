import { attempt, element, listItem, showLogin, showStatus } from '../page.ts';
import { broker, follow } from './broker.ts';

const topic = new URLSearchParams(location.search).get('topic') ?? 'general';
const input = element<HTMLInputElement>('input');
element('#topic').textContent = `#${topic}`;
broker.subscribe(showStatus);
showLogin(broker);
follow(topic, (text) => element('#list').append(listItem(text)));

element('form').onsubmit = (event) => {
  event.preventDefault();
  attempt(async () => {
    await broker.api.send({ topic, text: input.value });
    input.value = '';
  });
};
