import { readdirSync, readFileSync } from 'node:fs';
import type { DefaultTheme } from 'vitepress';
import { ENTRY_POINTS } from '../tools/entry-points.mjs';

function group(text: string, folder: string, pages: Record<string, string>) {
  const items = Object.entries(pages).map(([page, text]) => ({ text, link: `/${folder}/${page}` }));
  return { text, items };
}

function decisions(): DefaultTheme.SidebarItem[] {
  const folder = new URL('../internals/adr/', import.meta.url);
  return readdirSync(folder).map((file) => ({
    text:
      /^# (.+)/.exec(readFileSync(new URL(file, folder), 'utf8'))?.[1]?.replaceAll('`', '') ?? file,
    link: `/internals/adr/${file}`,
  }));
}

export const nav: DefaultTheme.NavItem[] = [
  { text: 'Guide', link: '/guide/getting-started', activeMatch: '^/guide/' },
  { text: 'API', link: '/reference/api/', activeMatch: '^/reference/api/' },
  { text: 'Errors', link: '/reference/errors' },
  { text: 'Internals', link: '/internals/SPEC', activeMatch: '^/internals/' },
];

const reference = group('Reference', 'reference', {
  'api/': 'API',
  errors: 'Error and fault codes',
  LIMITS: 'Limits',
});

export const sidebar: DefaultTheme.Sidebar = {
  '/guide/': [
    group('Introduction', 'guide', {
      'getting-started': 'Getting started',
      'choosing-an-api': 'Choosing an API',
      guarantees: 'Guarantees',
      comparison: 'Comparison',
    }),
    group('Across tabs', 'guide', {
      websocket: 'One WebSocket',
      database: 'One database',
      'token-refresh': 'Token refresh',
      services: 'Services',
    }),
    group('Across devices', 'guide', {
      devices: 'Connecting devices',
      coordinator: 'Multiplayer coordinator',
      yjs: 'Yjs',
      signaling: 'Signaling and TURN',
      'edge-workers': 'Edge workers',
      'quorums-and-fencing': 'Quorums and fencing',
    }),
    group('In your app', 'guide', {
      frameworks: 'React, Next.js, Svelte and Vue',
      lifecycle: 'Logout, hot reload and deploys',
      testing: 'Testing',
      troubleshooting: 'Troubleshooting',
    }),
    reference,
  ],
  '/reference/': [
    reference,
    {
      text: 'Entry points',
      items: ENTRY_POINTS.map(({ name }) => ({
        text: name,
        link: `${name.replace('@doyen', '/reference/api')}/`,
      })),
    },
  ],
  '/internals/': [
    group('Internals', 'internals', {
      SPEC: 'Specification',
      PROTOCOL: 'Wire protocol',
      CASES: 'Failure cases',
      GLOSSARY: 'Glossary',
    }),
    { text: 'Design decisions', items: decisions() },
  ],
};
