// Guides embed copies between automd comments, so that they are complete as plain Markdown.
import { readFileSync } from 'node:fs';
import path from 'node:path';

/** @type {Record<string, import('automd').Generator>} */
export const generators = {
  // Shows each of `files` below a link to it, and only links to the files in `server` and `links`.
  samples: {
    name: 'samples',
    generate({ args: { dir, files, server, links: others }, url }) {
      const link = (file) => `[\`${path.basename(file)}\`](${path.posix.join(dir, file)})`;
      const copies = (files?.split(',') ?? []).map((file) => {
        const code = readFileSync(new URL(`${dir}/${file}`, url), 'utf8');
        const info = `${path.extname(file).slice(1)} [${path.basename(file)}]`;
        return `${link(file)}\n\n\`\`\`${info}\n${code}\`\`\``;
      });
      const links = server ? [`The server's code: ${server.split(',').map(link).join(', ')}.`] : [];
      if (others) links.push(`The code: ${others.split(',').map(link).join(', ')}.`);
      return { contents: [...copies, ...links].join('\n\n') };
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
