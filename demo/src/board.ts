import { boardSecret } from '../../examples/board/board.ts';
import { mount } from '../../examples/board/main.tsx';
import { socketUrl } from './address.ts';
import { nameOf } from './name.ts';
import { byId } from './view/element.ts';
import { inviteAsNewPlayer } from './view/masthead.ts';
import { linkForOthers } from './view/private-room.ts';

try {
  const secret = boardSecret();
  // Not nameLinks(): the other pages would take the secret for a name, and send it to the server.
  inviteAsNewPlayer();
  const invitation = new URL(await linkForOthers());
  invitation.search = '';
  mount(byId('board'), {
    secret,
    signaling: socketUrl(new URL(location.href), 'v1'),
    name: nameOf(String(Math.random())),
    invitation: invitation.href,
  });
} catch (error) {
  byId('board').textContent = (error as Error).message;
}
