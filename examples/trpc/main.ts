import { showList, showLogin, showStatus, user } from '../common/page.ts';
import { feed, watchMessages } from './feed.ts';

watchMessages(user, showList);
feed(user).subscribe(showStatus);
showLogin(feed(user));
