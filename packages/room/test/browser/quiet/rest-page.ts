import { joinRoom } from '../../../src/index.ts';

/** When the page last posted to another tab, or sent or received a binary frame. */
let activeAt = 0;
let isSocketResting = false;
let postCount = 0;

const { postMessage } = BroadcastChannel.prototype;
BroadcastChannel.prototype.postMessage = function (message) {
  activeAt = performance.now();
  postCount += 1;
  postMessage.call(this, message);
};

function onSocketData(data: unknown): void {
  if (typeof data === 'string') {
    isSocketResting ||= data.startsWith('rest ');
    return;
  }
  isSocketResting = false;
  activeAt = performance.now();
}

globalThis.WebSocket = class extends WebSocket {
  constructor(url: string | URL) {
    super(url);
    this.addEventListener('message', ({ data }) => onSocketData(data));
  }

  override send(data: string): void {
    onSocketData(data);
    super.send(data);
  }
};

const app = {
  hasPosted: () => postCount > 0,
  hasRestedFor: (ms: number) => isSocketResting && performance.now() - activeAt >= ms,
};

Object.assign(globalThis, { app, joinRoom });
