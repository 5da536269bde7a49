import { NO_WEBRTC } from './view/explain.ts';

/** ICE gathering takes well under a second on a working network. */
const PROBE_MS = 4_000;

/**
 * Returns the reason WebRTC cannot work, or `null` if it probably can. Browsers gather candidates
 * only on the default route's interface, and fail silently if there is none.
 */
export async function networkProblem(): Promise<string | null> {
  if (typeof RTCPeerConnection === 'undefined') return NO_WEBRTC;
  const connection = new RTCPeerConnection();
  try {
    connection.createDataChannel('probe');
    const found = new Promise<boolean>((resolve) => {
      connection.addEventListener('icecandidate', ({ candidate }) => {
        // A `null` candidate means that gathering is complete.
        if (candidate === null || candidate.candidate) resolve(candidate !== null);
      });
      setTimeout(() => resolve(false), PROBE_MS);
    });
    await connection.setLocalDescription();
    if (await found) return null;
    return 'This browser found no network address for WebRTC, so it cannot reach others. Connect to a network, or turn off what blocks WebRTC.';
  } catch {
    // A browser or an extension that blocks WebRTC may throw from any of its methods.
    return NO_WEBRTC;
  } finally {
    connection.close();
  }
}
