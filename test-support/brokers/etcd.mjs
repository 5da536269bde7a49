import { Program } from '../programs/program.mjs';

export const etcd = new Program({
  name: 'etcd',
  variable: 'DOYEN_ETCD',
  packages: ['etcd-server'],
});

export const etcdctl = new Program({
  name: 'etcdctl',
  variable: 'DOYEN_ETCDCTL',
  packages: ['etcd-client'],
  probeFlag: 'version',
});
