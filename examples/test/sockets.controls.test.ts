// These clients lose no message without Doyen, which is why sockets.test.ts expects the same of the
// recipes that share them.
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { launchHeadless } from '../../test-support/browsers/chromium-fixture.ts';
import { PATIENTLY } from '../common/tabs.ts';
import { createBackend as eventSource } from '../event-source/server.ts';
import { createBackend as mqtt } from '../mqtt/server.ts';
import { Deployment } from './deployment.ts';

const CLIENTS = [
  {
    name: 'EventSource',
    createBackend: eventSource,
    script: "new EventSource('/api/events').onmessage = ({ data }) => shown.push(data);",
  },
  {
    name: 'MQTT.js',
    createBackend: mqtt,
    script: `
      import mqtt from '../mqtt/node_modules/mqtt/dist/mqtt.esm.js';
      mqtt
        .connect('ws://' + location.host + '/api/mqtt', { clientId: 'plain', clean: false })
        .on('message', (_, payload) => shown.push(payload.toString()))
        .subscribe('general', { qos: 1 });`,
  },
];

const browser = await launchHeadless();
afterAll(() => browser.close());

it.each(CLIENTS)('$name loses nothing when its connection drops repeatedly', async (client) => {
  const server = await Deployment.open({ ...client, html: '<script>var shown = [];</script>' });
  const page = await browser.newPage();
  const traffic = setInterval(() => server.post(), 100);
  onTestFinished(async () => {
    clearInterval(traffic);
    await page.close();
    await server.close();
  });

  const shown = () => page.evaluate<string[]>('shown');
  await page.goto(server.url);
  await expect.poll(shown, PATIENTLY).not.toEqual([]);
  const openedAt = server.posted.length;

  for (let drops = 0; drops < 3; drops += 1) {
    await server.dropConnections();
    await expect.poll(shown, PATIENTLY).toContain(String(server.posted.length + 1));
  }

  const expected = server.posted.slice(openedAt);
  await expect.poll(shown, PATIENTLY).toEqual(expect.arrayContaining(expected));
});
