// The programs that network.mjs runs. This file loads before the dependencies are installed.

import { ServerProgram } from '../brokers/server-program.mjs';
import { Program } from '../programs/program.mjs';

export const canCreateNamespaces = process.platform === 'linux' && process.getuid?.() === 0;

export const iproute2 = new Program({
  name: 'ip',
  variable: 'DOYEN_IP',
  packages: ['iproute2'],
  places: () => ['ip', '/usr/sbin/ip'],
  probeFlag: '-Version',
});

export const nftables = new Program({
  name: 'nft',
  variable: 'DOYEN_NFT',
  packages: ['nftables'],
  places: () => ['nft', '/usr/sbin/nft'],
});

export const python = new Program({ name: 'python3', variable: 'DOYEN_PYTHON' });

export const coturn = new ServerProgram({
  name: 'turnserver',
  variable: 'DOYEN_COTURN',
  packages: ['coturn'],
  ready: /Total General servers/,
});
