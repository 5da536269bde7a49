import { element, listItem, showGap, showLogin, showStatus, user } from '../common/page.ts';
import { feed } from './feed.ts';

feed(user).subscribe(showStatus);
showLogin(feed(user));
feed(user).listen((data) => element('#list').append(listItem(data)), { onGap: showGap });
