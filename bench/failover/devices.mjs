import { chromiumOptions } from '../../test-support/browsers/chromium-options.mjs';
import { chromium } from '../../test-support/browsers/programs.mjs';
import { Network, NO_MDNS } from '../../test-support/network/network.mjs';
import { iproute2, python } from '../../test-support/network/programs.mjs';
import { provide } from '../../test-support/programs/program.mjs';
import { launchBrowser } from '../tabs/browser.mjs';
import { Room } from './room.mjs';
import { startServers } from './servers.mjs';

const RTT_MS = 80;

/**
 * Gives each contender `count` devices of its own, and calls `measure` with a function that opens a
 * room on them. A device is a Chromium in its own network namespace, behind a router that delays
 * each packet. The servers keep listening afterward, so the caller has to end the process.
 */
export async function withDevices({ contenders, count }, measure) {
  await provide(chromium, iproute2, python);
  const hosts = Array.from({ length: contenders.length * count }, (_, index) => index + 1);
  const ySignalingHost = hosts.length + 1;

  const network = new Network();
  const setLossRate = (lossyHost, lossRate) =>
    network.setConditions({ rttMs: RTT_MS, lossRate, lossyHost });
  await network.addDistantHosts([...hosts, ySignalingHost]);
  await setLossRate(ySignalingHost, 0);
  const url = await startServers(network, ySignalingHost);

  // Trystero needs Web Crypto, as with HTTPS. The headless shell would ignore this flag.
  const asSecure = `--unsafely-treat-insecure-origin-as-secure=${url.origin}`;
  const devices = [];
  try {
    for (const host of hosts) {
      const options = chromiumOptions('--no-proxy-server', NO_MDNS, asSecure);
      const browser = await launchBrowser(network.launchOptions(host, options));
      devices.push({ browser, setLossRate: (rate) => setLossRate(host, rate) });
    }

    await measure(async (contender, size) => {
      const first = contenders.indexOf(contender) * count;
      const room = new Room({ contender, devices: devices.slice(first, first + size), url });
      await room.open();
      return room;
    });
  } finally {
    await Promise.all(devices.map(({ browser }) => browser.close()));
    network.close();
  }
}
