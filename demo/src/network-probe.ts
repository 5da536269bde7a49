/** ICE gathering takes well under a second on a working network. */
const PROBE_MS = 4_000;

/**
 * Returns the reason WebRTC cannot work, or `null` if it probably can. Browsers gather candidates
 * only on the default route's interface, and fail silently if there is none.
 */
export async function networkProblem(): Promise<string | null> {
  if (typeof RTCPeerConnection === 'undefined') return 'This browser has no WebRTC support.';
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
    return 'This browser found no network address for WebRTC: the machine has no default route, or a policy forbids it. Other tabs cannot be reached.';
  } catch (error) {
    return `WebRTC is unavailable: ${String(error)}`;
  } finally {
    connection.close();
  }
}
