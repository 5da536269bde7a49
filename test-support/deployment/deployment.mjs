// The README's code and signaling command on a private internet, with only their addresses changed.
// Both use the built packages.
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { chromiumOptions } from '../browsers/chromium-options.mjs';
import { addressOf, Network, SERVER_ADDRESS } from '../network/network.mjs';
import { readSnippet } from '../snippet.mjs';
import { Device } from './device.mjs';

const [SIGNALING_HOST, TURN_HOST] = [101, 102];
export const TURN_ADDRESS = addressOf(TURN_HOST);
export const TURN_SECRET = 'shared-with-coturn';

const pathOf = (file) => fileURLToPath(new URL(`../../${file}`, import.meta.url));

export class Deployment {
  network = new Network();
  /** The signaling URL for pages that join from now on. */
  signaling = '';
  #site = createServer();
  #stun;
  #turn;
  #command;
  #devices = [];
  #lastHost = 0;

  /** Starts the site, the Compose file's TURN server, and a STUN server. */
  async start() {
    const scripts = await bundleScripts();
    this.#site.on('request', ({ url }, response) => {
      const script = scripts[url]?.replace('ws://127.0.0.1:8787/v1', this.signaling);
      response.setHeader('content-type', script ? 'text/javascript' : 'text/html');
      response.end(script ?? '<!doctype html><script type="module" src="/page.js"></script>');
    });
    this.network.addHost(SIGNALING_HOST);
    this.network.addCloudHost(TURN_HOST);
    await this.network.listen(this.#site);
    this.#stun = await this.network.startTurn();
    await this.restartTurn();
  }

  /** Breaks every relayed link. */
  async restartTurn() {
    await this.#turn?.kill();
    this.#turn = await this.network.startComposeTurn(TURN_HOST, TURN_SECRET);
  }

  /**
   * Runs the README's command, in place of any earlier one.
   *
   * @param {string[]} flags Additional arguments. A public origin needs `--stun` or `--turn`.
   * @param {Record<string, string>} variables
   */
  async startSignaling(flags = ['--stun', `stun:${SERVER_ADDRESS}`], variables = {}) {
    const readme = readFileSync(pathOf('README.md'), 'utf8');
    const [, given] = /`npx doyen-signaling (--origins [^`]+)`/.exec(readme);
    const args = given.replace('http://localhost:5173', this.#origin).split(/\s+/);
    const program = [process.execPath, pathOf('packages/signaling/bin/doyen-signaling.js')];
    const env = { HOST: addressOf(SIGNALING_HOST), PORT: '0', ...variables };
    this.#command?.kill('SIGKILL');
    this.#command = this.network.spawn(SIGNALING_HOST, [...program, ...args, ...flags], env);
    const errors = text(this.#command.stderr);
    for await (const line of createInterface(this.#command.stdout)) {
      this.signaling = /ws:\S+/.exec(line)?.[0] ?? '';
      if (this.signaling) return;
    }
    throw new Error(`The signaling command did not start: ${await errors}`);
  }

  /**
   * Opens the site in a new browser, behind a NAT of its own.
   *
   * @param {import('../network/network.mjs').Nat} nat
   */
  addDevice(nat = 'home') {
    this.network.addHostBehindNat(++this.#lastHost, nat);
    return this.addBrowser(this.#lastHost);
  }

  /** Opens the site in a new browser on an existing host. */
  async addBrowser(host) {
    // The headless shell cannot hide a page.
    const options = chromiumOptions(
      '--no-proxy-server',
      // Pages get the APIs that they would have with HTTPS.
      `--unsafely-treat-insecure-origin-as-secure=${this.#origin}`,
    );
    const device = new Device(this.network, host, this.#origin);
    this.#devices.push(device);
    await device.launch(options);
    return device;
  }

  async close() {
    await Promise.all(this.#devices.map((device) => device.close()));
    await Promise.all([this.#stun?.kill(), this.#turn?.kill()]);
    this.#site.close().closeAllConnections();
    this.network.close();
  }

  get #origin() {
    return `http://${SERVER_ADDRESS}:${this.#site.address().port}`;
  }
}

async function bundleScripts() {
  const readme = (marker) => readSnippet('README.md', marker);
  const job = readme('leadership.lead(');
  const deviceJob = readme('webrtc(') + job.slice(job.indexOf('leadership.lead('));
  return {
    '/page.js': readFileSync(new URL('page.mjs', import.meta.url), 'utf8'),
    '/room.js': await bundle(readme('joinRoom('), 'room'),
    '/job.js': await bundle(deviceJob, 'leadership'),
  };
}

/** Bundles a snippet, and exposes one of its variables as a global. */
async function bundle(snippet, name) {
  const contents = `Object.defineProperty(globalThis, '${name}', { get: () => ${name} });
    const { console, fetch } = stubs;
    ${snippet}`;
  const stdin = { contents, loader: 'ts', resolveDir: pathOf('packages/room') };
  const { outputFiles } = await build({ stdin, bundle: true, write: false, format: 'esm' });
  return outputFiles[0].text;
}
