// @ts-check
// Prints what each feature costs beside its bare equivalent, at a usual size, at ten times that and
// with an unusual shape of data. A ratio that rises with the size is a cost that outgrows the work.

/** The modules in growth/, which export `run(options)`. `hooks` adds a DOM, so it comes last. */
const MODULES = [
  'rooms',
  'previews',
  'documents',
  'sockets',
  'devices',
  'storage',
  'tabs',
  'hooks',
];

/** @param {import('./growth/ratios.mjs').Options} options */
export async function run(options) {
  // `GROWTH=documents npm run bench -- growth` runs one of them.
  for (const name of process.env['GROWTH']?.split(',') ?? MODULES) {
    const module = await import(`./growth/${name}.mjs`);
    await module.run(options);
  }
}
