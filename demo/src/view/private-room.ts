import { createSecret } from '@doyen/webrtc';
import { byId, setAttributes, setText } from './element.ts';

/** Wires up the private room buttons. Changing the URL fragment reloads the page. */
export function offerPrivateRoom(): void {
  byId('private-room').addEventListener('click', () => {
    location.hash = `room=${createSecret()}`;
  });
  byId('copy-link').addEventListener('click', copyLink);
}

/** Shows the link to the private room that this tab is in. */
export async function showRoomLink(): Promise<void> {
  const link = await linkForOthers();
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

/** Returns the page URL, replacing localhost with an address that other devices can reach. */
export async function linkForOthers(): Promise<string> {
  const link = new URL(location.href);
  if (['localhost', '127.0.0.1', '[::1]'].includes(link.hostname)) {
    const response = await fetch('/network');
    const [address] = (await response.json()) as string[];
    if (address !== undefined) link.host = new URL(address).host;
  }
  return link.href;
}

function copyLink(): void {
  byId<HTMLInputElement>('room-link').select();
  // `navigator.clipboard` is unavailable on plain HTTP, which other devices use.
  if (document.execCommand('copy')) setText(byId('copy-link'), 'Copied');
  // Selecting the text took the focus from the button.
  byId('copy-link').focus();
}
