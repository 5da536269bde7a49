import { mount } from '../../examples/poker/main.tsx';
import { nameIn, socketUrl } from './address.ts';
import { byId } from './view/element.ts';
import { inviteAsNewPlayer, nameLinks } from './view/masthead.ts';

const url = new URL(location.href);
nameLinks();
inviteAsNewPlayer();
// Another fragment is another room.
addEventListener('hashchange', () => location.reload());

try {
  mount(byId('poker'), { cluster: `poker-${nameIn(url)}`, signaling: socketUrl(url, 'v1') });
} catch (error) {
  byId('poker').textContent = (error as Error).message;
}
