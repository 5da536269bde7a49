import { defineRoom, joinRoom, secretFromUrl } from '../../src/index.ts';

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
  app: { output },
  joinRoom,
  defineRoom,
  secretFromUrl,
  render: show,
});
