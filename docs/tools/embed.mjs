// Guides embed copies between automd comments, so that they are complete as plain Markdown.
import { readFileSync } from 'node:fs';
import path from 'node:path';

/** @type {Record<string, import('automd').Generator>} */
export const generators = {
  // Shows each of `files` below a link to it, and only links to the files in `server`.
  samples: {
    name: 'samples',
    generate({ args: { dir, files, server }, url }) {
      const link = (file) => `[\`${path.basename(file)}\`](${path.posix.join(dir, file)})`;
      const copies = files.split(',').map((file) => {
        const code = readFileSync(new URL(`${dir}/${file}`, url), 'utf8');
        const info = `${path.extname(file).slice(1)} [${path.basename(file)}]`;
        return `${link(file)}\n\n\`\`\`${info}\n${code}\`\`\``;
      });
      const links = server ? [`The server's code: ${server.split(',').map(link).join(', ')}.`] : [];
      return { contents: [...copies, ...links].join('\n\n') };
    },
  },
  // Copies the Markdown between `<!-- #region name -->` and `<!-- #endregion name -->` in `src`.
  region: {
    name: 'region',
    generate({ args: { src, name }, url }) {
      const marker = new RegExp(`<!-- #(?:end)?region ${name} -->`);
      const [, contents] = readFileSync(new URL(src, url), 'utf8').split(marker);
      if (!contents) throw new Error(`${src} has no region "${name}".`);
      return { contents };
    },
  },
};

/** Matches the output of the `samples` generator, with its comments. */
export const SAMPLES = /^<!-- automd:samples .*?^<!-- \/automd -->/gms;

/**
 * Returns the relative paths of the files in a match of `SAMPLES`.
 *
 * @param {string} samples
 */
export function samplePaths(samples) {
  return [...samples.matchAll(/\[`[^`\s]+`\]\((.+?)\)/g)].map(([, file]) => file);
}
