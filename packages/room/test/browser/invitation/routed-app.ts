import { mkdtemp, rm } from 'node:fs/promises';
import type { RequestListener } from 'node:http';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Site } from '../../../../../test-support/site.ts';
import { readSnippet } from '../../../../../test-support/snippet.mjs';
import { createRoomServer } from '../../../src/node/index.ts';
import { buildApp, guide } from './build-app.ts';

const MAIN = `
  import { createSecret } from '@doyen/room';
  import { createRoot } from 'react-dom/client';
  import { createBrowserRouter, Link, Navigate, RouterProvider } from 'react-router';
  import { Auction } from './auction.tsx';

  const newRoom = <Link id="new" to={'#' + createSecret()}>New room</Link>;
  window.router = createBrowserRouter([
    { path: '/help', element: <p>Help</p> },
    { path: '/callback', element: <Navigate to="/cinema#_=_" replace /> },
    { path: '/auction/:view?', element: <><Auction />{newRoom}</> },
    {
      path: '/cinema',
      lazy: () => import('./layout.tsx'),
      children: [{ index: true, lazy: () => import('./seats.tsx') }],
    },
  ]);
  createRoot(document.querySelector('main')).render(<RouterProvider router={router} />);`;

const LAYOUT = `
  import { Outlet } from 'react-router';
  import { getRoom } from './room.ts';

  const buy = async () => (await getRoom()).actions.buy('A1');
  export const Component = () => <><button onClick={buy}>Buy</button><Outlet /></>;`;

const SEATS = `
  import { useEffect, useState } from 'react';
  import { getRoom } from './room.ts';

  export function Component() {
    const [value, setValue] = useState();
    useEffect(() => void getRoom().then((room) => room.subscribe(setValue)), []);
    return value && <p>Sold: {Object.keys(value.sold).join() || 'nothing'}</p>;
  }`;

/** Serves the guides' two rooms in React Router, behind a login form. */
export async function openRoutedApp(): Promise<{ origin: string; close(): Promise<void> }> {
  // WebKitGTK can lack WebRTC, so one server stands in for the signaling of both rooms.
  const directory = await mkdtemp(path.join(tmpdir(), 'doyen-rooms-'));
  const rooms = createRoomServer({
    directory,
    origins: '*',
    authorize: () => true,
    initial: { price: 0, endsAt: 0, sold: {} as Record<string, string> },
    actions: {
      bid: (draft, price: number) => (draft.price = price),
      buy: (draft, seat: string, call) => (draft.sold[seat] = call.from.user),
    },
  });
  const { url } = await rooms.listen({ port: 0 });
  const withServer = (code: string) => code.replace(/signaling: '.*?'/, `server: '${url}'`);

  const auction = readSnippet('docs/guide/frameworks.md', 'function Auction')
    .replace('joinRoom }', 'joinRoom, secretFromUrl }')
    .replace('...options,', '...options, secret: secretFromUrl(),');
  const room =
    guide('// room.ts').replace('secretFromUrl()', 'secretAfterLogin()') +
    guide('function secretAfterLogin');
  const app = await buildApp(
    {
      'main.tsx': MAIN,
      'layout.tsx': LAYOUT,
      'seats.tsx': SEATS,
      'room.ts': withServer(room),
      'auction.tsx': withServer(auction),
    },
    `<script>
      sessionStorage.loads = Number(sessionStorage.loads ?? 0) + 1;
      if (sessionStorage.isOldBrowser) window.navigation = undefined;
    </script><main></main>`,
  );
  const site = await Site.listen(behindLogin(app));

  return {
    origin: site.origin,
    async close() {
      await Promise.all([site.close(), rooms.close()]);
      await rm(directory, { recursive: true });
    },
  };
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
