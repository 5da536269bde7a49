// Each function starts a contender's processes in `cluster`, and returns those that compete for
// leadership.
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { createSecret } from '@doyen/core/websocket';
import { etcd, etcdctl } from '../../test-support/brokers/etcd.mjs';
import { freePort } from '../../test-support/programs/free-port.mjs';
import { until } from '../until.mjs';

const REPLICA = fileURLToPath(new URL('replica.mjs', import.meta.url));
const DOYEN_LINES = { ready: /^ready$/, leads: /^job started$/, follows: /^job stopped$/ };
const ETCD_LINES = {
  ready: /ready to serve client requests/,
  leads: /became leader at term/,
  follows: /became follower at term/,
};
/** `etcdctl lock` prints its key once it holds the lock. */
const LOCK_LINES = { leads: /^job\// };

export async function startDoyen(cluster, { size = 3, hasQuorum = false } = {}) {
  const ports = await freePorts(size);
  const env = {
    PEERS: ports.map((port) => `ws://127.0.0.1:${port}`).join(),
    SECRET: createSecret(),
    VOTERS: hasQuorum ? ports.map(nameOf).join() : '',
  };
  return ports.map((PORT) => {
    const own = { PORT, ID: nameOf(PORT), STORE: path.join(cluster.folder, nameOf(PORT)) };
    return cluster.start([process.execPath, REPLICA], DOYEN_LINES, { ...env, ...own });
  });
}

export async function startEtcd(cluster) {
  const [peerPorts, clientPorts] = [await freePorts(3), await freePorts(3)];
  return peerPorts.map((port, index) => {
    const endpoint = urlOf(clientPorts[index]);
    const flags = Object.entries({
      name: nameOf(port),
      'data-dir': path.join(cluster.folder, nameOf(port)),
      'listen-peer-urls': urlOf(port),
      'initial-advertise-peer-urls': urlOf(port),
      'listen-client-urls': endpoint,
      'advertise-client-urls': endpoint,
      'initial-cluster': peerPorts.map((peer) => `${nameOf(peer)}=${urlOf(peer)}`).join(),
    }).map(([name, value]) => `--${name}=${value}`);
    const member = cluster.start([process.env[etcd.variable], ...flags], ETCD_LINES);
    return Object.assign(member, { endpoint });
  });
}

export async function startEtcdLock(cluster) {
  const members = await startEtcd(cluster);
  await until(() => members.every(({ isReady }) => isReady), 'etcd to start');
  const endpoints = `--endpoints=${members.map(({ endpoint }) => endpoint).join()}`;
  const command = [process.env[etcdctl.variable], endpoints, 'lock', 'job'];
  return Array.from({ length: 3 }, () => cluster.start(command, LOCK_LINES));
}

const nameOf = (port) => `replica-${port}`;
const urlOf = (port) => `http://127.0.0.1:${port}`;
const freePorts = (length) => Array.fromAsync({ length }, freePort);
