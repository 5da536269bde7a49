// The threads of a native addon could block every later test file in the same process.

/** Those of Vite, and the database that y-websocket's server imports but never opens here. */
const HARMLESS = /rolldown|lightningcss|leveldown/;
const ORIGINAL = Symbol.for('dlopen');

// This file runs before each test file.
const dlopen: typeof process.dlopen = Reflect.get(process, ORIGINAL) ?? process.dlopen;
Reflect.set(process, ORIGINAL, dlopen);

process.dlopen = (...args) => {
  const [, file] = args;
  if (HARMLESS.test(file)) return dlopen(...args);
  throw new Error(
    `A shared worker cannot load the native addon ${file}. Name this file NAME.native.test.ts, or NAME.cross-browser.test.ts if it needs a browser.`,
  );
};
