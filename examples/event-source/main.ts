import { element, listItem, showLogin, showStatus } from '../page.ts';
import { feed } from './feed.ts';

feed.subscribe(showStatus);
showLogin(feed);
feed.listen((data) => element('#list').append(listItem(data)));
