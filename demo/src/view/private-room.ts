import { createSecret } from '@doyen/webrtc';
import { byId, setAttributes, setText } from './element.ts';

/** Shows the private room buttons. Changing the URL fragment reloads the page. */
export function offerPrivateRoom(): void {
  setAttributes(byId('room'), { hidden: false });
  byId('private-room').addEventListener('click', () => {
    location.hash = `room=${createSecret()}`;
  });
  byId('copy-link').addEventListener('click', copyLink);
}

/** Shows the link to the private room that this tab is in. */
export async function showRoomLink(link: string): Promise<void> {
  byId<HTMLInputElement>('room-link').value = link;
  setAttributes(byId('room-offer'), { hidden: true });
  setAttributes(byId('room-entry'), { hidden: false });
  // Loaded on demand, because public rooms have no QR code.
  const [{ generate }, { toSvg }] = await Promise.all([
    import('lean-qr'),
    import('lean-qr/extras/svg'),
  ]);
  toSvg(generate(link), byId<SVGElement>('room-code'), { off: 'white' });
}

function copyLink(): void {
  byId<HTMLInputElement>('room-link').select();
  // `navigator.clipboard` is unavailable on plain HTTP, which other devices use.
  if (document.execCommand('copy')) setText(byId('copy-link'), 'Copied');
  // Selecting the text took the focus from the button.
  byId('copy-link').focus();
}
