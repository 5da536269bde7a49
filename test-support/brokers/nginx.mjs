import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { freePort } from '../programs/free-port.mjs';
import { ServerProgram } from './server-program.mjs';

export const nginx = new ServerProgram({
  name: 'nginx',
  variable: 'DOYEN_NGINX',
  // On Debian, only root has this folder in its PATH.
  places: () => ['nginx', '/usr/sbin/nginx'],
  probeFlag: '-v',
  // It logs its version once it has bound its ports.
  ready: /\[notice].* nginx\/\d/,
});

/**
 * Starts nginx on loopback. It writes only to a temporary folder, so any user can run it.
 *
 * @param {string} site A site's file, with one `server` block that lacks `listen`.
 * @param {string} main The top-level directives.
 */
export async function startNginx(site, main = 'events {}') {
  const folder = mkdtempSync(path.join(tmpdir(), 'doyen-nginx-'));
  const removeFolder = () => rmSync(folder, { recursive: true, force: true });
  try {
    const port = await freePort();
    writeFileSync(path.join(folder, 'nginx.conf'), main + configOf(port, site));
    const { kill } = await nginx.start(['-p', folder, '-c', 'nginx.conf', '-e', 'stderr']);
    return { port, close: () => kill().then(removeFolder) };
  } catch (error) {
    removeFolder();
    throw error;
  }
}

/**
 * Configures a single process, because workers would outlive a master that is killed.
 *
 * @param {number} port
 * @param {string} site
 */
function configOf(port, site) {
  return `
    daemon off;
    master_process off;
    pid nginx.pid;
    error_log stderr notice;
    http {
      access_log off;
      client_body_temp_path body;
      proxy_temp_path proxy;
      fastcgi_temp_path fastcgi;
      scgi_temp_path scgi;
      uwsgi_temp_path uwsgi;
      ${site.replace('server {', `server { listen 127.0.0.1:${port};`)}
    }`;
}
