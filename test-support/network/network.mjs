// A private internet made of Linux network namespaces, for tests and benchmarks. It has no route to
// the real one. Its public addresses are in 198.18.0.0/15, which is reserved for testing, because
// TURN refuses private ones.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { headlessOptions } from '../browsers/chromium-options.mjs';
import { coturn, iproute2, nftables, python } from './programs.mjs';

/** The address of all servers. They run in the `hub` namespace, which routes between the others. */
export const SERVER_ADDRESS = '198.18.0.1';
export const TURN_SERVER = { urls: `turn:${SERVER_ADDRESS}`, username: 'test', credential: 'test' };

/**
 * A Chromium flag. mDNS names do not resolve across subnets, so hosts must publish their addresses.
 */
export const NO_MDNS = '--disable-features=WebRtcHideLocalIpsWithMdns';

/**
 * Every NAT admits only replies. A `home` keeps a socket's port, so STUN is enough. A `symmetric`
 * one picks a port for each destination, and an `office` blocks UDP, so both need TURN. A `dead`
 * one forwards nothing.
 *
 * @typedef {keyof typeof NATS} Nat
 */
const NATS = {
  home: {},
  symmetric: { ports: 'fully-random' },
  office: { filter: 'meta l4proto udp drop;' },
  dead: { filter: 'drop;' },
};

const natRules = ({ ports = '', filter = '' }) => `table ip nat {
  chain out { type nat hook postrouting priority 100; oifname "eth0" masquerade ${ports}; }
  chain in { type filter hook input priority 0; iifname "eth0" drop; }
  chain through { type filter hook forward priority 0; iifname "eth0" ct state new drop; ${filter} }
}`;

const DOCKER = new URL('../../packages/signaling/docker/', import.meta.url);
const ROUTER = fileURLToPath(new URL('router.py', import.meta.url));

/** Returns the public address of a host, or of its NAT. */
export const addressOf = (host) => `198.18.${host}.2`;
const pathOf = (program) => process.env[program.variable] ?? program.name;
const ip = (args, input) => execFileSync(pathOf(iproute2), args, { input, encoding: 'utf8' });

/** Hosts are identified by a number from 1 to 254. */
export class Network {
  #folder = mkdtempSync(path.join(tmpdir(), 'doyen-net-'));
  #names = [];
  #children = [];
  #lastOctet = 2;
  #router;
  #routerLines;

  constructor() {
    process.once('exit', this.close);
    this.#create('hub');
    // As on the internet, a packet to an unknown address is lost without an ICMP error.
    this.#configure('hub', `addr add ${SERVER_ADDRESS}/32 dev lo`, 'route add blackhole default');
  }

  /** Adds a host with a public address. */
  addHost(host) {
    this.#attach(`host${host}`, 'hub', `198.18.${host}`);
  }

  /**
   * Adds hosts with public addresses, whose packets are subject to `setConditions()`. Call it once.
   */
  async addDistantHosts(hosts) {
    const devices = hosts.map((host) => `host${host}=${addressOf(host)}`);
    const command = [pathOf(python), ROUTER, `router=${SERVER_ADDRESS}`, ...devices];
    this.#router = spawn(pathOf(iproute2), [...this.#inside('hub'), ...command], {
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    this.#routerLines = createInterface(this.#router.stdout)[Symbol.asyncIterator]();
    await this.#untilRouterAnswers();
    this.#configure('hub', 'link set router up');
    for (const host of hosts) {
      this.#create(`host${host}`);
      this.#configure(
        'hub',
        `link set host${host} netns ${this.#namespace(`host${host}`)} name eth0`,
        `route add ${addressOf(host)} dev router src ${SERVER_ADDRESS}`,
      );
      this.#bringUp(`host${host}`, `198.18.${host}`);
    }
  }

  /**
   * Adds a host behind its own NAT.
   *
   * @param {number} host
   * @param {Nat} nat
   */
  addHostBehindNat(host, nat = 'symmetric') {
    this.#attach(`nat${host}`, 'hub', `198.18.${host}`);
    this.#attach(`host${host}`, `nat${host}`, `192.168.${host}`);
    this.setNat(host, nat);
  }

  /**
   * @param {number} host
   * @param {Nat} nat
   */
  setNat(host, nat) {
    this.#setRules(`nat${host}`, natRules(NATS[nat]));
  }

  /**
   * Moves a host behind a NAT to another home. It gets a new interface, and new private and public
   * addresses.
   */
  moveHost(host) {
    this.#configure(`host${host}`, 'link delete eth0');
    this.changeNatAddress(host);
    this.setNat(host, 'home');
    this.#connect(`host${host}`, `nat${host}`, `172.16.${this.#lastOctet}`);
  }

  /**
   * Adds a cloud VM, which has only a private address. A 1:1 NAT without hairpinning maps its
   * public one.
   */
  addCloudHost(host) {
    this.#attach(`nat${host}`, 'hub', `198.18.${host}`);
    this.#attach(`host${host}`, `nat${host}`, `10.0.${host}`);
    // Lets a TURN server allocate IPv6 relays. Nothing routes to them.
    this.#configure(`host${host}`, `addr add 2001:db8::${host}/64 dev eth0 nodad`);
    this.#setRules(
      `nat${host}`,
      `table ip nat {
        chain in { type nat hook prerouting priority -100; iifname "eth0" dnat to 10.0.${host}.2; }
        chain out { type nat hook postrouting priority 100; oifname "eth0" masquerade; }
      }`,
    );
  }

  /**
   * Moves the host's NAT to a new public address, which drops its mappings without notifying the
   * host.
   */
  changeNatAddress(host) {
    this.#configure(
      `nat${host}`,
      'addr flush dev eth0',
      `addr add 198.18.${host}.${++this.#lastOctet}/24 dev eth0`,
      `route add default via 198.18.${host}.1`,
    );
  }

  /**
   * Drops the packets of these protocols that arrive at a host, which can still send. An empty list
   * ends that.
   */
  dropInbound(host, protocols) {
    const rules = protocols.map((protocol) => `iifname "eth0" meta l4proto ${protocol} drop;`);
    const chain = `chain in { type filter hook input priority 0; ${rules.join(' ')} }`;
    this.#setRules(`host${host}`, `table ip deaf { ${chain}\n}`);
  }

  /**
   * Sets the round trip between any two distant hosts and between each of them and the servers.
   * `lossRate`, from 0 to 1, applies to the packets of `lossyHost` in both directions. Other hosts
   * keep their rates. Returns how many packets that host has lost since its rate was last set.
   */
  async setConditions({ rttMs, lossRate, lossyHost }) {
    this.#router.stdin.write(`${rttMs / 2} ${lossRate} ${addressOf(lossyHost)}\n`);
    return Number(await this.#untilRouterAnswers());
  }

  /**
   * Counts the packets from an address that reach a host. Returns a function that reads the count.
   */
  countPackets(host, address) {
    const chain = `chain in { type filter hook input priority 0; ip saddr ${address} counter; }`;
    this.#setRules(`host${host}`, `table ip count { ${chain}\n}`);
    const list = [...this.#inside(`host${host}`), pathOf(nftables), 'list ruleset'];
    return () => Number(/counter packets (\d+)/.exec(ip(list))[1]);
  }

  /** Returns launch options that start Chromium on a host. */
  chromiumOptions(host, ...flags) {
    return this.launchOptions(host, headlessOptions('--no-proxy-server', ...flags));
  }

  /**
   * Adapts a browser's launch options so that it starts on a host.
   *
   * @param {number} host
   * @param {{ executablePath: string, args: string[] }} options
   */
  launchOptions(host, options) {
    const words = [pathOf(iproute2), ...this.#inside(`host${host}`), options.executablePath];
    const executablePath = path.join(this.#folder, `chromium-${host}`);
    writeFileSync(executablePath, `#!/bin/sh\nexec '${words.join("' '")}' "$@"\n`, { mode: 0o755 });
    return { ...options, executablePath };
  }

  /**
   * Makes a server of this process listen on `SERVER_ADDRESS`, using a socket that a child opens in
   * the hub.
   */
  async listen(server) {
    const script = `const server = net.createServer().listen(0, '${SERVER_ADDRESS}', () => process.send('', server))`;
    const child = spawn(
      pathOf(iproute2),
      [...this.#inside('hub'), process.execPath, '-e', script],
      {
        stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
      },
    );
    const [, socket] = await once(child, 'message');
    child.kill();
    await Promise.all([once(child, 'exit'), once(server.listen(socket), 'listening')]);
  }

  /** Starts coturn as `TURN_SERVER`. */
  startTurn() {
    const args = [
      ...['-n', '--no-cli', '--no-tls', '--no-dtls', '--log-file=stdout'],
      ...['--lt-cred-mech', '--realm=test', '--user=test:test'],
      ...[`--listening-ip=${SERVER_ADDRESS}`, `--relay-ip=${SERVER_ADDRESS}`],
    ];
    return this.#startCoturn('hub', args);
  }

  /**
   * Starts coturn with the configuration and the arguments of the Compose file. A host that is not
   * a cloud host passes its public address as `localAddress`.
   */
  startComposeTurn(host, secret, localAddress = `10.0.${host}.2`) {
    const variables = { TURN_SECRET: secret, PUBLIC_IP: addressOf(host), LOCAL_IP: localAddress };
    const args = readFileSync(new URL('compose.yaml', DOCKER), 'utf8')
      .match(/(?<=^ +- )--.+/gm)
      .map((arg) => arg.replace(/\$\{(\w+).*?}/g, (_, name) => variables[name]));
    const configuration = fileURLToPath(new URL('turnserver.conf', DOCKER));
    return this.#startCoturn(`host${host}`, ['-c', configuration, ...args]);
  }

  /** Runs a command on a host until it exits or the network closes. */
  spawn(host, command, variables = {}) {
    const env = { PATH: process.env.PATH, ...variables };
    const child = spawn(pathOf(iproute2), [...this.#inside(`host${host}`), ...command], { env });
    this.#children.push(child);
    return child;
  }

  /** Removes the namespaces, along with their devices and rules. */
  close = () => {
    process.off('exit', this.close);
    this.#router?.kill();
    for (const child of this.#children) child.kill('SIGKILL');
    for (const name of this.#names.splice(0)) ip(['netns', 'delete', this.#namespace(name)]);
    rmSync(this.#folder, { recursive: true, force: true });
  };

  #startCoturn(name, args) {
    const file = path.join(this.#folder, `turn-${name}`);
    const files = [`--pidfile=${file}.pid`, `--userdb=${file}.db`];
    return coturn.start([...args, ...files], [pathOf(iproute2), ...this.#inside(name)]);
  }

  #create(name) {
    ip(['netns', 'add', this.#namespace(name)]);
    this.#names.push(name);
    this.#configure(name, 'link set lo up');
    ip([...this.#inside(name), 'sh', '-c', 'echo 1 > /proc/sys/net/ipv4/ip_forward']);
  }

  #attach(name, gateway, subnet) {
    this.#create(name);
    this.#connect(name, gateway, subnet);
  }

  #connect(name, gateway, subnet) {
    this.#configure(
      gateway,
      `link add ${name} type veth peer name eth0 netns ${this.#namespace(name)}`,
      `addr add ${subnet}.1/24 dev ${name}`,
      `link set ${name} up`,
    );
    this.#bringUp(name, subnet);
  }

  #bringUp(name, subnet) {
    this.#configure(
      name,
      // An IPv6 address would appear a moment later, and Chromium aborts requests when addresses
      // change.
      'link set eth0 addrgenmode none',
      `addr add ${subnet}.2/24 dev eth0`,
      'link set eth0 up',
      `route add default via ${subnet}.1`,
    );
  }

  async #untilRouterAnswers() {
    const { done, value } = await this.#routerLines.next();
    if (done) throw new Error('The router has exited. It needs access to /dev/net/tun.');
    return value;
  }

  #configure(name, ...commands) {
    ip(['-netns', this.#namespace(name), '-batch', '-'], `${commands.join('\n')}\n`);
  }

  #setRules(name, rules) {
    ip([...this.#inside(name), pathOf(nftables), `flush ruleset\n${rules}`]);
  }

  #inside(name) {
    return ['netns', 'exec', this.#namespace(name)];
  }

  #namespace(name) {
    return `${path.basename(this.#folder)}-${name}`;
  }
}
