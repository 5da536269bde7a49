import { site } from '#site';
import { mount } from '../../examples/poker/main.tsx';
import { nameIn, socketUrl } from './address.ts';
import { byId, html } from './view/element.ts';
import { invitationLink, inviteAsNewPlayer } from './view/masthead.ts';
import { showWayOut } from './view/way-out.ts';

await site.start();

const url = new URL(location.href);
inviteAsNewPlayer();
// Another fragment is another room.
addEventListener('hashchange', () => location.reload());

try {
  // The demo's rooms are public, so that anyone on the network can join by name.
  const room = { cluster: `poker-${nameIn(url)}`, secret: 'none', signaling: socketUrl(url, 'v1') };
  const invitation = await invitationLink();
  mount(byId('poker'), { ...room, ...(invitation && { invitation }) }, showFailure);
} catch (error) {
  showFailure(error);
}

function showFailure(error: unknown): void {
  const notice = html('p', { class: 'card notice', role: 'alert' });
  showWayOut(notice, error);
  byId('poker').replaceChildren(notice);
}
