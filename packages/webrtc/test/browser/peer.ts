import { join } from '@doyen/core';
import * as rtc from 'node-datachannel/polyfill';
import { WebSocket } from 'ws';
import { webrtc } from '../../src/index.ts';

// A member in a child process that tests can kill. Takes JSON options and reports when it has
// joined.
const { signaling, ...options } = JSON.parse(process.argv[2] ?? '{}');
await join({ ...options, transport: webrtc({ signaling, secret: 'none', rtc, WebSocket }) });
console.log('joined');
