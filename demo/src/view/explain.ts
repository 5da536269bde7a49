import { site } from '#site';

const NO_SERVER = `The demo’s server is not responding. ${site.remedy}`;
const NO_ANSWER = 'The leader did not answer in time. Close its tab if it is stuck, and try again.';
const NO_STORAGE =
  'This browser blocks the storage that this page needs. Allow site data, or leave private browsing, and reload.';

const BY_CODE: Readonly<Record<string, string>> = {
  unsupported:
    'This browser lacks a feature that this page needs. Try a current Chrome, Firefox or Safari.',
  'signaling-unreachable': NO_SERVER,
  'worker-failed': NO_SERVER,
  'peer-unreachable':
    'Another tab was found, but it does not respond, or this network blocks WebRTC.',
  'room-full': 'This room is full. Try again when someone has left.',
  'storage-locked': 'Another tab is holding the database. Close it, and try again.',
  timeout: NO_ANSWER,
  hung: NO_ANSWER,
};

const NO_WEBRTC =
  'WebRTC is turned off or missing in this browser, so it cannot reach others. Turn it on, or try another browser.';

/** Describes an error or fault to a visitor. Doyen's own messages are written for programmers. */
export function explain(problem: unknown): string {
  const { code, name, message } = Object(problem);
  if (name === 'SecurityError') return NO_STORAGE;
  // The demo throws plain errors, which already address the visitor.
  if (name === 'Error' && !code) return message;
  if (code === 'unsupported' && /RTCPeerConnection/.test(message)) return NO_WEBRTC;
  return BY_CODE[code] ?? `Something went wrong (${code ?? name}). Reload the page to try again.`;
}
