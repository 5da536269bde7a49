import {
  attempt,
  element,
  listItem,
  showGap,
  showLogin,
  showStatus,
  user,
} from '../common/page.ts';
import { broker, follow } from './broker.ts';

const topic = new URLSearchParams(location.search).get('topic') ?? 'general';
const input = element<HTMLInputElement>('input');
element('#topic').textContent = `#${topic}`;
broker(user).subscribe(showStatus);
showLogin(broker(user));
attempt(() =>
  follow(user, topic, ({ text }) => element('#list').append(listItem(text)), { onGap: showGap }),
);

element('form').onsubmit = (event) => {
  event.preventDefault();
  attempt(async () => {
    await broker(user).api.send({ topic, text: input.value });
    input.value = '';
  });
};
