import { element, listItem, showStatus } from '../page.ts';
import { feed } from './feed.ts';

feed.subscribe(showStatus);
feed.subscribe(({ value: { isOpen, messages } }) => {
  element('#connection').textContent = isOpen ? 'Newest events first:' : 'Waiting for the server…';
  element('#list').replaceChildren(...messages.map(({ data }) => listItem(data)).reverse());
});
