// Imports the files in its arguments, and prints what each has changed in the process, as JSON.
import fs from 'node:fs';
import { pathToFileURL } from 'node:url';
// Node itself wraps `process.chdir()` when it loads this, which must not count as a change.
import 'node:worker_threads';

const WATCHED = { process, fs, 'fs.promises': fs.promises, globalThis };

function snapshot() {
  const found = new Map();
  for (const [name, object] of Object.entries(WATCHED)) {
    // Replacing an inherited function, such as `process.emit`, shows up as a new property.
    for (const key of Object.getOwnPropertyNames(object)) {
      if (typeof object[key] === 'function') found.set(`${name}.${key}`, object[key]);
    }
  }

  for (const event of process.eventNames()) {
    for (const [index, listener] of process.listeners(event).entries()) {
      found.set(`listener ${index + 1} for ${String(event)}`, listener);
    }
  }
  return found;
}

const changes = {};
for (const file of process.argv.slice(2)) {
  const before = snapshot();
  await import(pathToFileURL(file).href);
  const after = snapshot();

  const names = new Set([...before.keys(), ...after.keys()]);
  changes[file] = [...names].filter((name) => before.get(name) !== after.get(name));
}
console.log(JSON.stringify(changes));
