import { mkdtemp, rm } from 'node:fs/promises';
import type { RequestListener } from 'node:http';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { onTestFinished } from 'vitest';
import { buildApp } from '../../../../../test-support/guide-app.ts';
import { Site } from '../../../../../test-support/site.ts';
import { readSnippet } from '../../../../../test-support/snippet.mjs';
import { createSecret } from '../../../src/index.ts';
import { createRoomServer } from '../../../src/node/index.ts';
import { guide } from './guide.ts';

/** The fragments of the app's list of boards. */
export const BOARDS = [`#room=${createSecret()}`, `#room=${createSecret()}`] as const;

const MAIN = `
  if (location.pathname.startsWith('/vue')) import('./vue-app.ts');
  else import('./react-app.tsx');`;

const REACT_APP = `
  import { createSecret } from '@doyen/room';
  import { StrictMode } from 'react';
  import { createRoot } from 'react-dom/client';
  import { createBrowserRouter, createHashRouter, Link, Navigate, RouterProvider } from 'react-router';
  import { RoomRoute } from './room-route.tsx';

  const boards = ${JSON.stringify(BOARDS)}.map((hash, index) =>
    <Link key={hash} id={'board' + index} to={'/board' + hash} />);
  const newRoom = <b id="new" onClick={() => go('#room=' + createSecret())} />;
  const router = (location.pathname === '/hash' ? createHashRouter : createBrowserRouter)([
    { path: '/boards', element: <p>Your boards {boards}</p> },
    { path: '/callback', element: <Navigate to="/board#_=_" replace /> },
    { path: '/board', element: <>{boards}{newRoom}<RoomRoute /></> },
  ]);
  window.go = router.navigate;
  createRoot(document.querySelector('main')).render(
    <StrictMode><RouterProvider router={router} /></StrictMode>,
  );`;

const ROOM = `
  import { Component } from 'react';
  import { Auction } from './auction.tsx';

  class Room extends Component {
    state = {};
    static getDerivedStateFromError = (error) => ({ error });
    render = () => this.state.error?.message ?? <Auction {...this.props} />;
  }`;

const VUE_APP = `
  import { secretFromUrl } from '@doyen/room';
  import { createApp, h } from 'vue';
  import { createRouter, createWebHistory, RouterView } from 'vue-router';

  function setup() {
    const secret = secretFromUrl();
    return () => 'In #room=' + secret;
  }

  const router = createRouter({
    history: createWebHistory('/vue'),
    routes: [
      { path: '/help', component: { render: () => 'Help' } },
      { path: '/board', component: { setup } },
    ],
  });
  window.go = (to) => (typeof to === 'number' ? router.go(to) : router.push(to));
  createApp({ render: () => h(RouterView) }).use(router).mount('main');`;

const PAGE = `
  <script>
    sessionStorage.loads = Number(sessionStorage.loads ?? 0) + 1;
    if (sessionStorage.isOldBrowser) window.navigation = undefined;
  </script>
  <main></main>
  <a id="anchor" href="#How-To-Play-This-Game">Rules</a>
  <p id="How-To-Play-This-Game" style="margin-top: 300vh">Bid the most.</p>`;

/**
 * Bundles the guides' `RoomRoute` and auction in React Router, whose hash router is at `/hash`.
 * Under `/vue`, a page in Vue Router calls `secretFromUrl()`.
 */
export function buildRoutedApp(): Promise<RequestListener> {
  const naming = /const name.*/.exec(guide('function useBoard'));
  // WebKitGTK can lack WebRTC, so a server stands in for signaling.
  const auction = readSnippet('docs/guide/frameworks.md', 'function Auction')
    .replace('Auction() {', `Auction({ secret }) { ${naming}`)
    .replace(', secretFromUrl }', ' }')
    .replaceAll("'auction'", 'name')
    .replace(/secret: secretFromUrl\(\), signaling: '.*?'/, 'secret, server: sessionStorage.server')
    .replace('Bid {preview.price + 1}', '$& {auction.pending ? "pending" : "saved"}');
  const route = guide('function RoomRoute').replace(/const wanted.*/, guide('// In RoomRoute'));
  const files = {
    'main.tsx': MAIN,
    'react-app.tsx': REACT_APP,
    'room-route.tsx': route + ROOM,
    'auction.tsx': auction,
    'vue-app.ts': VUE_APP,
  };
  return buildApp(files, PAGE);
}

/** Serves an app behind a login form, with a server for its rooms, until the test ends. */
export async function serve(app: RequestListener) {
  const directory = await mkdtemp(path.join(tmpdir(), 'doyen-rooms-'));
  const rooms = createRoomServer({
    directory,
    origins: '*',
    authorize: () => true,
    initial: { price: 0, endsAt: 0 },
    actions: { bid: (draft, price: number) => (draft.price = price) },
  });
  const { url } = await rooms.listen({ port: 0 });
  const site = await Site.listen(behindLogin(app));

  const stop = () => Promise.all([site.close(), rooms.close()]);
  onTestFinished(async () => {
    await stop();
    await rm(directory, { recursive: true });
  });
  return { origin: site.origin, server: url, stop };
}

function behindLogin(app: RequestListener): RequestListener {
  return (request, response) => {
    if (request.url === '/login') {
      response.writeHead(200, { 'content-type': 'text/html' });
      response.end(`<script>${guide("setItem('invitation'")}</script>
        <form method="post" action="/session"><button>Log in</button></form>`);
    } else if (request.url === '/session') {
      response.writeHead(303, { 'set-cookie': 'session=1', location: '/callback' }).end();
    } else if (request.headers.cookie) {
      app(request, response);
    } else {
      response.writeHead(302, { location: '/login' }).end();
    }
  };
}
