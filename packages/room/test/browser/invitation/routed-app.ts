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
  import { createBrowserRouter, Link, RouterProvider } from 'react-router';
  import { Auction } from './auction.tsx';

  const newRoom = <Link id="new" to={'#' + createSecret()}>New room</Link>;
  window.router = createBrowserRouter([
    { path: '/help', element: <p>Help</p> },
    { path: '/auction/:view?', element: <><Auction />{newRoom}</> },
    {
      path: '/cinema',
      lazy: () => import('./layout.tsx'),
      children: [{ index: true, lazy: () => import('./seats.tsx') }],
    },
  ]);
  createRoot(document.querySelector('main')).render(<RouterProvider router={router} />);`;

const LAYOUT = `
  import { Outlet, useLoaderData } from 'react-router';
  import { joining } from './room.ts';

  export const loader = () => joining;
  export function Component() {
    const room = useLoaderData();
    return <><button onClick={() => room.actions.buy('A1')}>Buy</button><Outlet /></>;
  }`;

const SEATS = `
  import { useSyncExternalStore } from 'react';
  import { useLoaderData } from 'react-router';
  import { joining } from './room.ts';

  export const loader = () => joining;
  export function Component() {
    const room = useLoaderData();
    const { sold } = useSyncExternalStore((changed) => room.subscribe(changed), () => room.value);
    return <p>Sold: {Object.keys(sold).join() || 'nothing'}</p>;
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
  const app = await buildApp(
    {
      'main.tsx': MAIN,
      'layout.tsx': LAYOUT,
      'seats.tsx': SEATS,
      'room.ts': withServer(guide('// room.ts')),
      'auction.tsx': withServer(auction),
    },
    `<script>
      sessionStorage.loads = Number(sessionStorage.loads ?? 0) + 1;
      if (sessionStorage.isOldBrowser) window.navigation = undefined;
      ${guide("getItem('invitation')")}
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
      response.writeHead(303, { 'set-cookie': 'session=1', location: '/cinema' }).end();
    } else if (request.headers.cookie) {
      app(request, response);
    } else {
      response.writeHead(302, { location: '/login' }).end();
    }
  };
}
