import type { Site } from './site.ts';

/** The pages that `npm start` serves, together with their servers. */
export const site: Site = {
  start: () => Promise.resolve(),
  linkForOthers,
  remedy: 'Run npm start again.',
};

/** Returns the page URL, replacing localhost with an address that other devices can reach. */
async function linkForOthers(): Promise<string> {
  const link = new URL(location.href);
  if (['localhost', '127.0.0.1', '[::1]'].includes(link.hostname)) {
    const response = await fetch('/network');
    const [address] = (await response.json()) as string[];
    if (address !== undefined) link.host = new URL(address).host;
  }
  return link.href;
}
