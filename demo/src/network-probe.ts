// Runs on each page that needs WebRTC, and tells the visitor if it cannot work.
import { byId, setText } from './view/element.ts';

/** ICE gathering takes well under a second on a working network. */
const PROBE_MS = 4_000;

const BLOCKED =
  'WebRTC is blocked here, or there is no network, so this page cannot reach other tabs or devices. Try another network or browser. The Socket, Editor and Database pages work without it.';

/** Browsers gather candidates only on the default route, and fail silently if there is none. */
async function probe(): Promise<void> {
  const timer = setTimeout(() => show(BLOCKED), PROBE_MS);
  // The next probe decides then, and this timer would overrule it.
  addEventListener('online', () => clearTimeout(timer), { once: true });

  try {
    const connection = new RTCPeerConnection();
    connection.createDataChannel('probe');
    // On a slow device, a candidate can come after the notice, and takes it back.
    connection.addEventListener('icecandidate', ({ candidate }) => {
      if (!candidate?.candidate) return;
      clearTimeout(timer);
      show('');
      connection.close();
    });
    addEventListener('online', () => connection.close(), { once: true });
    await connection.setLocalDescription();
  } catch {
    // A browser or an extension that blocks WebRTC may remove it, or throw from any method.
    show(BLOCKED);
  }
}

function show(notice: string): void {
  setText(byId('no-webrtc'), notice);
}

addEventListener('online', probe);
void probe();
