import { joinRoom } from '../../../../webrtc/src/join-room.ts';
import { secretFromUrl } from '../../../../webrtc/src/secret-from-url.ts';
import * as tabs from '../../../src/engines/tabs/index.ts';
import * as replicated from '../../../src/features/replicated/index.ts';

const LATENCY_MS = 40;

const { send } = RTCDataChannel.prototype;
RTCDataChannel.prototype.send = function (this: RTCDataChannel, data: unknown) {
  const copy = structuredClone(data);
  setTimeout(() => this.readyState === 'open' && Reflect.apply(send, this, [copy]), LATENCY_MS);
};

const output: unknown[] = [];
const show = (value: unknown) => void output.push(value);

// What the snippets import or leave to the application.
Object.assign(globalThis, {
  app: { output, joinTabs: tabs.join },
  joinRoom,
  secretFromUrl,
  replicated: replicated.replicated,
  render: show,
  alert: (error: unknown) => show(String(error)),
  sendReceipt: show,
});
