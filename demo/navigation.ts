import path from 'node:path';
import type { Plugin } from 'vite';

/** Every page's file and its label, in the order of the navigation. */
export const PAGES = {
  'index.html': 'Socket',
  'election.html': 'Election',
  'picture.html': 'Picture',
  'board.html': 'Board',
  'poker.html': 'Poker',
  'editor.html': 'Editor',
  'database.html': 'Database',
};

const STAND_IN_NOTICE = `<p class="stand-in quiet">A worker in your browser stands in for the server.
  To try other devices, run <code>npm start</code> in a clone.</p>`;

const WEBRTC_PAGES = ['election.html', 'picture.html', 'board.html', 'poker.html'];

const WEBRTC_NOTICE = `<p id="no-webrtc" aria-live="polite"></p>
  <script type="module" src="/src/network-probe.ts"></script>`;

/** Some hosts serve `demo/` as `demo`, where every relative URL would point one folder too high. */
const ADD_TRAILING_SLASH = `<script>
  if (location.pathname.endsWith('/demo'))
    location.replace(location.pathname + '/' + location.search + location.hash);
</script>`;

/**
 * Replaces `<!-- navigation -->` in each page, so that all have the same one before any script
 * runs.
 */
export function navigation({ isHosted }: { readonly isHosted: boolean }): Plugin {
  return {
    name: 'navigation',
    transformIndexHtml: {
      order: 'pre',
      handler: (html, { filename }) =>
        html.replace('<!-- navigation -->', markup(path.basename(filename), isHosted)),
    },
  };
}

function markup(current: string, isHosted: boolean): string {
  const links = Object.entries(PAGES).map(([file, label]) => {
    const href = file === 'index.html' ? './' : `./${file}`;
    return `<a href="${href}"${file === current ? ' aria-current="page"' : ''}>${label}</a>`;
  });
  return `<nav aria-label="Demos">
    <span class="brand"><svg viewBox="0 0 24 20" aria-hidden="true"><path d="M2 17 0 4l7 5 5-8 5 8 7-5-2 13z" /></svg> Doyen</span>
    <span class="pages">${links.join(' ')}</span>
    <a href="%DOCS_URL%" target="_blank" rel="noopener">Docs</a>
  </nav>
  ${isHosted ? STAND_IN_NOTICE + ADD_TRAILING_SLASH : ''}
  ${WEBRTC_PAGES.includes(current) ? WEBRTC_NOTICE : ''}
  <script type="module" src="/src/view/last-address.ts"></script>`;
}
