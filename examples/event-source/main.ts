import { element, listItem, showLogin, showStatus } from '../page.ts';
import { feed } from './feed.ts';

feed.subscribe(showStatus);
showLogin(feed);
feed.subscribe(({ value }) => {
  element('#list').replaceChildren(...value.map(({ data }) => listItem(data)));
});
