import { element, listItem, showLogin, showStatus } from '../page.ts';
import { feed } from './feed.ts';
import { follow } from './follow.ts';

feed.subscribe(showStatus);
showLogin(feed);
follow((data) => element('#list').append(listItem(data)));
