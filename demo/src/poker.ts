import { mount } from '../../examples/poker/main.tsx';
import { nameIn, socketUrl } from './address.ts';
import { byId } from './view/element.ts';
import { nameLinks } from './view/masthead.ts';

const url = new URL(location.href);
nameLinks();
// The tabs of one browser would otherwise all be the same player.
const invitation = byId<HTMLAnchorElement>('another-tab');
const renew = () => {
  invitation.search = `?player=${Math.random().toString(36).slice(2, 10)}`;
};
for (const type of ['pointerdown', 'click']) invitation.addEventListener(type, renew);
// Another fragment is another room.
addEventListener('hashchange', () => location.reload());

try {
  mount(byId('poker'), { cluster: `poker-${nameIn(url)}`, signaling: socketUrl(url, 'v1') });
} catch (error) {
  byId('poker').textContent = (error as Error).message;
}
