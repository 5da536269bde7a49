// What browser-support.test.ts must find. This file never runs.
URL.canParse('ws://localhost');
const { any } = AbortSignal;
[any].toSorted().at(0);
new CompressionStream('gzip');
globalThis.requestIdleCallback(() => structuredClone(0));
new WebSocket('/chat');
