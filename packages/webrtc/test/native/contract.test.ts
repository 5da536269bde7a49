import { transportContract } from '@doyen/core/testing';
import wrtc from '@roamhq/wrtc';
import * as datachannel from 'node-datachannel/polyfill';
import { describe, it } from 'vitest';
import { openRoom } from './room.ts';

const IMPLEMENTATIONS = [
  {
    name: 'node-datachannel',
    rtc: datachannel,
    maxBytes: 16 * 1024 * 1024,
    // If a message and the close are both waiting for the main thread, it drops the message (W7c).
    unmet: 'reports a clean close to the peer after any pending messages',
  },
  // Beyond about 500 kB, wrtc overruns its own UDP buffer and can stall until the link is replaced.
  { name: '@roamhq/wrtc', rtc: wrtc, maxBytes: 100_000 },
];

for (const { name, rtc, maxBytes, unmet } of IMPLEMENTATIONS) {
  transportContract({
    suite: {
      describe: (title, body) => describe(`webrtc with ${name}: ${title}`, body),
      it: (title, body, timeoutMs) => {
        if (title !== unmet) it(`W3: ${title}`, body, timeoutMs);
      },
    },
    setup: () => openRoom(rtc),
    teardown: (room) => room.close(),
    // The timeout is generous: 16 MiB normally takes a second, but much longer under load.
    capabilities: { maxBytes, eventTimeoutMs: 30_000, quietMs: 200 },
  });
}
