// Import rules, checked by `npm run lint:imports`. Type-only imports count. See ARCHITECTURE.md.

const CORE = '^packages/core/src/';
const MACHINE = `${CORE}engines/mesh/machine/`;
const ROOM = '^packages/room/src/';
const ROOM_SERVER = `${ROOM}(server|cloudflare|node)/`;

/**
 * The machine's layers, lowest first. Files outside them, such as machine.ts, may import any layer.
 */
const MACHINE_LAYERS = [
  'wire/',
  'links/',
  '(context|effect|input|member|options)\\.ts$',
  'members/',
  'election/[^/]+$',
];

/** Forbids imports from `from` to anything under `scope` except itself and `allowed`. */
function only(name, scope, from, allowed) {
  return {
    name,
    from: { path: scope + from },
    to: { path: scope, pathNot: [from, ...allowed].map((path) => scope + path) },
  };
}

/**
 * Makes one rule per folder from a table of what each may import. Unlisted folders may import only
 * `common`.
 */
function folders(name, scope, common, table) {
  const listed = Object.keys(table).map((folder) => `${scope}${folder}/`);
  return [
    ...Object.entries(table).map(([folder, allowed]) =>
      only(`${name}-${folder}`, scope, `${folder}/`, [...common, ...allowed]),
    ),
    {
      name: `${name}-unlisted-folder`,
      from: { path: `${scope}([^/]+)/`, pathNot: listed },
      to: { path: scope, pathNot: ['$1/', ...common].map((path) => scope + path) },
    },
  ];
}

const rules = [
  { name: 'no-cycles', from: {}, to: { circular: true } },
  { name: 'no-unresolved', from: {}, to: { couldNotResolve: true, pathNot: '^cloudflare:' } },
  {
    name: 'no-relative-import-outside-src',
    from: { path: '^(packages/[^/]+/src/)' },
    to: { dependencyTypes: ['local'], pathNot: ['^$1', '^packages/webrtc/simple-peer/'] },
  },
  {
    name: 'nothing-imports-testing',
    from: { pathNot: `${CORE}testing/` },
    to: { path: `${CORE}testing/` },
  },

  ...folders('package', '^packages/', ['core/'], {
    webrtc: ['signaling/'],
    room: ['webrtc/'],
    react: ['room/'],
  }),

  ...folders('core', CORE, ['base/'], {
    base: [],
    platform: [],
    node: [],
    access: [],
    transport: ['access/', 'platform/'],
    devtools: ['node/'],
    store: ['platform/'],
    fence: ['store/', 'platform/'],
    engines: ['node/', 'transport/', 'store/', 'platform/'],
    features: ['node/', 'platform/', 'engines/tabs/'],
    testing: ['.*'],
  }),
  only('core-engines-mesh', CORE, 'engines/mesh/', ['(base|node|transport|store|platform)/']),
  only('core-engines-tabs', CORE, 'engines/tabs/', [
    '(base|node|transport|platform|engines/mesh)/',
  ]),
  only('core-features-service', CORE, 'features/service/', ['(base|node)/']),
  only('core-features-shared', CORE, 'features/shared/', [
    '(base|node|platform|engines/tabs|features/service)/',
  ]),
  {
    name: 'shared-uses-services-through-the-handle',
    from: { path: `${CORE}features/shared/` },
    // The worker bridge also needs `delegate.ts`, which has no access to a node.
    to: { path: `${CORE}features/service/`, pathNot: '/service/(index|handle|delegate)\\.ts$' },
  },
  {
    name: 'tabs-use-mesh-only-as-fallback',
    from: { path: `${CORE}engines/tabs/`, pathNot: '/without-locks\\.ts$' },
    to: { path: `${CORE}(engines/mesh|transport)/` },
  },

  {
    name: 'machine-is-pure',
    from: { path: [MACHINE, `${CORE}base/`] },
    to: { pathNot: [MACHINE, `${CORE}base/`] },
  },
  ...MACHINE_LAYERS.map((layer, index) =>
    only('machine-layers', MACHINE, layer, MACHINE_LAYERS.slice(0, index)),
  ),
  ...['by-rank', 'by-vote'].map((strategy) =>
    only('machine-strategies', MACHINE, `election/${strategy}/`, MACHINE_LAYERS),
  ),

  ...folders('room', ROOM, [], {
    replicated: [],
    presence: ['replicated/(types|value/json)'],
    transport: [],
    server: ['replicated/', 'presence/', 'transport/room-protocol'],
    cloudflare: ['server/', 'replicated/', 'transport/room-protocol'],
    node: ['server/', 'replicated/', 'transport/room-protocol'],
  }),
  {
    name: 'only-the-page-of-a-room-uses-webrtc',
    from: { path: `${ROOM}[^/]+/` },
    to: { path: '^packages/webrtc/' },
  },
  {
    name: 'room-page-imports-no-server-code',
    from: { pathNot: ROOM_SERVER },
    to: { path: ROOM_SERVER },
  },
  {
    name: 'only-the-node-server-of-a-room-uses-node',
    from: { path: ROOM, pathNot: `${ROOM}node/` },
    to: { pathNot: ['^packages/', '^cloudflare:', 'node_modules/(lib0|mutative|valibot)/'] },
  },
  only('replication-base-has-only-the-core', ROOM, 'replicated/base', []),
  {
    name: 'replication-protocol-is-free-of-io',
    from: { path: `${ROOM}replicated/(protocol|transfer|value)/` },
    to: {
      pathNot: [
        `${ROOM}replicated/(protocol/|transfer/|value/|(base|types)\\.ts$)`,
        'node_modules/(lib0|mutative|valibot)/',
      ],
    },
  },

  ...folders('signaling', '^packages/signaling/src/', ['protocol/'], {
    protocol: [],
    client: [],
    hub: [],
    cluster: ['hub/'],
    cloudflare: ['hub/'],
    node: ['hub/', 'cluster/'],
  }),

  {
    name: 'react-needs-rooms-only-in-one-entry-point',
    from: { path: '^packages/react/src/', pathNot: '^packages/react/src/room/' },
    to: { path: '^packages/(room|react/src/room)/' },
  },

  ...folders('yjs', '^packages/yjs/src/', ['base/'], {
    base: [],
    autosave: ['provider'],
    documents: [],
    provider: [],
    socket: [],
  }),
];

export default {
  forbidden: rules.map((rule) => ({ severity: 'error', ...rule })),
  options: {
    tsPreCompilationDeps: true,
    doNotFollow: { path: ['node_modules', '^packages/webrtc/simple-peer/'] },
    enhancedResolveOptions: {
      exportsFields: ['exports'],
      conditionNames: ['doyen-source', 'import', 'default'],
    },
  },
};
