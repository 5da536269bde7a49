// Wraps a signaling server's script to report its port, memory and CPU time to the parent.
import net from 'node:net';
import { pathToFileURL } from 'node:url';

// The script expects its own path and its arguments from `process.argv[1]` on.
process.argv.splice(1, 1);
process.env.PORT = '0';

const { listen } = net.Server.prototype;
net.Server.prototype.listen = function (...args) {
  this.once('listening', () => process.send(this.address().port));
  return listen.apply(this, args);
};

const ANSWERS = {
  memoryBytes() {
    globalThis.gc();
    return process.memoryUsage.rss();
  },
  cpuUs() {
    const { user, system } = process.cpuUsage();
    return user + system;
  },
};
process.on('message', (question) => process.send(ANSWERS[question]()));
process.on('disconnect', () => process.exit());

await import(pathToFileURL(process.argv[1]).href);
