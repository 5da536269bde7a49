import { freePort } from '../../test-support/programs/free-port.mjs';
import { Sandbox } from './sandbox.mjs';

const VERDACCIO = 'verdaccio@6.10.4';

/** Starts an empty registry on loopback. Returns its URL, and environments that make npm use it. */
export async function startRegistry() {
  const sandbox = new Sandbox();
  const uplink = (await sandbox.run('npm config get registry --loglevel error')).trim();
  const host = `127.0.0.1:${await freePort()}`;
  const config = {
    storage: './storage',
    uplinks: { upstream: { url: uplink } },
    packages: {
      '@doyen/*': { access: '$all', publish: '$all' },
      '**': { access: '$all', proxy: 'upstream' },
    },
    log: { type: 'stdout', format: 'pretty', level: 'warn' },
  };
  sandbox.write('config.yaml', JSON.stringify(config));
  const url = `${await sandbox.serve(`npx -y ${VERDACCIO} --config config.yaml --listen ${host}`)}/`;
  const settings = `@doyen:registry=${url}\n//${host}/:_authToken=rehearsal\naudit=false\n`;
  const environment = (name, registry) => ({
    ...withoutNpmSettings(),
    npm_config_userconfig: sandbox.write(name, `registry=${registry}\n${settings}`),
    npm_config_globalconfig: sandbox.write('global.npmrc', ''),
  });
  return {
    url,
    publisher: environment('publisher.npmrc', url),
    consumer: environment('consumer.npmrc', uplink),
  };
}

/** `npm run` exports the user's settings as variables, which would override the temporary files. */
function withoutNpmSettings() {
  const names = Object.keys(process.env).filter((name) => /^(p?npm_|NODE_AUTH_TOKEN$)/i.test(name));
  return Object.fromEntries(names.map((name) => [name, undefined]));
}
