// The imports that are allowed (docs: ARCHITECTURE.md). A package is imported by its name, which
// resolves to packages/<name>/dist/index.js; the sources of one package never name a file of
// another.
const productionSource = '^packages/[^/]+/src/';
const testSource = '[.]test[.]ts$|/src/.*testing/';

/** @type {Record<string, readonly string[]>} */
const mayImport = {
  protocol: [],
  api: ['protocol'],
  console: ['api'],
  sasl: ['protocol'],
  engine: ['protocol'],
  archive: ['protocol', 'engine'],
  tls: ['protocol'],
  admin: ['protocol', 'tls', 'engine', 'client', 'api', 'archive'],
  server: ['protocol', 'tls', 'sasl', 'engine', 'api', 'admin', 'archive'],
  client: ['protocol', 'tls', 'sasl'],
  cli: ['protocol', 'api', 'sasl', 'client', 'admin', 'server', 'testing', 'engine', 'archive'],
  simulator: ['protocol', 'engine', 'client', 'archive'],
  playground: ['console', 'protocol', 'engine', 'client', 'cli', 'simulator'],
  testing: ['protocol', 'engine', 'server', 'client', 'simulator'],
};

/** The tree and the types of its parts. */
const tree = ['tree', 'tree/memory', 'tree/znodes', 'tree/quotas', 'tree/walks'];

/**
 * The folders of a package's `src`, each with the other folders that it may import. A row names
 * only rows above it, so there are no cycles. Files beside the folders (`index.ts`) put the package
 * together: they may import every folder, and no folder imports them.
 *
 * @type {Record<string, Record<string, readonly string[]>>}
 */
const folders = {
  api: {
    base: [],
    schemas: ['base'],
    text: ['base', 'schemas'],
    transfer: ['base', 'schemas'],
    locks: ['base', 'schemas', 'text'],
  },
  engine: {
    quorum: [],
    simd: [],
    base: ['quorum', 'simd'],
    'tree/memory': [],
    'tree/znodes': ['base', 'tree/memory'],
    'tree/quotas': ['tree/memory', 'tree/znodes'],
    'tree/walks': ['tree/memory', 'tree/znodes'],
    tree: ['base', 'tree/memory', 'tree/quotas', 'tree/walks', 'tree/znodes'],
    watches: ['base', 'tree/znodes'],
    sessions: ['base'],
    'storage/files': ['base'],
    'storage/log': ['base', 'simd', 'storage/files'],
    'storage/snapshot': ['base', 'storage/files', 'storage/log'],
    storage: ['base', 'storage/files', 'storage/log', 'storage/snapshot'],
    election: ['base', 'quorum'],
    access: ['base', ...tree],
    audit: ['base', 'access', 'storage/files'],
    transactions: ['base', 'access', 'audit', 'sessions', ...tree, 'watches'],
    connections: ['base', 'sessions', 'watches'],
    authentication: ['base', 'access', 'connections', 'transactions'],
    database: ['base', 'access', 'storage', 'transactions', ...tree],
    'requests/reads': ['access', 'connections', 'transactions', ...tree, 'watches'],
    'requests/writes': [
      'base',
      'access',
      'connections',
      'sessions',
      'storage/log',
      'transactions',
      ...tree,
    ],
    requests: [
      'base',
      'access',
      'authentication',
      'connections',
      'database',
      'requests/reads',
      'requests/writes',
      'sessions',
      'transactions',
      'watches',
    ],
    'replication/wire': ['base', 'requests', 'storage/snapshot', 'transactions', ...tree],
    'replication/state': [
      'base',
      'database',
      'election',
      'quorum',
      'replication/wire',
      'requests',
      'storage',
      'storage/log',
      'transactions',
    ],
    'replication/learner-master': [
      'base',
      'quorum',
      'replication/state',
      'replication/wire',
      'storage',
      'storage/files',
      'storage/log',
      'transactions',
    ],
    'replication/leader': [
      'base',
      'election',
      'quorum',
      'replication/learner-master',
      'replication/state',
      'replication/wire',
      'requests/writes',
      'sessions',
      'transactions',
    ],
    'replication/learner': [
      'base',
      'storage/log',
      'connections',
      'quorum',
      'replication/learner-master',
      'replication/state',
      'replication/wire',
      'requests',
      'requests/writes',
      'sessions',
      'transactions',
    ],
    replication: [
      'base',
      'database',
      'election',
      'quorum',
      'replication/leader',
      'replication/learner',
      'replication/learner-master',
      'replication/state',
      'replication/wire',
      'requests',
      'requests/writes',
      'storage',
      'transactions',
    ],
  },
  archive: {
    authors: [],
    base: [],
    source: ['base'],
    values: ['base'],
    subtree: ['base', 'source', 'values'],
    'history/index': ['base', 'source'],
    history: ['base', 'source', 'values', 'history/index'],
    store: ['base', 'source', 'authors'],
    restore: ['base', 'source', 'store'],
    archiver: ['base', 'store'],
  },
  tls: { base: [], x509: [], stores: ['base'], revocation: ['base', 'stores', 'x509'] },
  client: {
    base: [],
    servers: ['base'],
    sasl: ['base'],
    node: ['base'],
    operations: ['base'],
    requests: ['base', 'servers', 'operations'],
    watches: ['base', 'operations', 'requests'],
    session: ['base', 'servers', 'sasl', 'operations', 'requests', 'watches'],
    znodes: ['base', 'operations', 'requests'],
    client: ['base', 'servers', 'sasl', 'operations', 'requests', 'watches', 'session', 'znodes'],
    'recipes/primitives': ['base', 'operations', 'requests', 'znodes', 'client'],
    'recipes/barriers': recipe(),
    'recipes/caches': recipe(),
    'recipes/locks': recipe(),
    'recipes/elections': recipe('locks'),
    'recipes/queues': recipe(),
    'recipes/config': recipe('caches'),
    'recipes/membership': recipe('caches'),
    'recipes/transactions': recipe('caches'),
    'recipes/discovery': recipe('caches', 'membership'),
    'recipes/values': recipe('caches'),
    'recipes/ids': recipe('values'),
    recipes: recipe(
      'barriers',
      'caches',
      'config',
      'discovery',
      'elections',
      'ids',
      'locks',
      'membership',
      'queues',
      'transactions',
      'values',
    ),
  },
  console: {
    base: [],
    language: ['base'],
    data: ['base', 'language'],
    widgets: ['base', 'language', 'data'],
    shared: ['base', 'language', 'widgets'],
    content: view(),
    charts: view(),
    frame: view(),
    member: view('charts', 'content'),
    overview: view('charts', 'member'),
    locks: view(),
    clients: view('locks'),
    changes: view('content'),
    'tree/outline': view(),
    'tree/actions': view('content'),
    tree: view('changes', 'clients', 'content', 'tree/actions', 'tree/outline'),
  },
  playground: {
    recording: [],
    playback: ['recording'],
    programs: ['recording'],
    lessons: ['recording', 'playback'],
    'lessons/course': ['lessons'],
    recorder: ['recording'],
    world: ['recording', 'programs', 'recorder'],
    worker: ['recording', 'programs', 'world'],
    seeds: ['recording', 'playback'],
    'seeds/runner': ['recording', 'recorder', 'seeds'],
    'page/base': ['recording', 'playback'],
    'page/lesson': ['lessons', 'lessons/course', 'page/base'],
    'page/panels': ['recording', 'page/base'],
    'page/frame': ['page/base'],
    'page/stage': ['recording', 'page/base'],
    'page/timeline': ['recording', 'playback', 'page/base'],
    'page/seed-player': [
      'recording',
      'playback',
      'seeds',
      'page/base',
      'page/frame',
      'page/panels',
      'page/stage',
      'page/timeline',
    ],
    'page/controls': ['recording', 'page/base', 'page/stage'],
    'page/free-mode': ['recording', 'page/base', 'page/frame'],
    page: [
      'lessons',
      'lessons/course',
      'playback',
      'page/base',
      'page/controls',
      'page/frame',
      'page/free-mode',
      'page/lesson',
      'page/panels',
      'page/seed-player',
      'page/timeline',
    ],
  },
  protocol: {
    base: [],
    jute: [],
    records: ['base', 'jute'],
    sasl: ['base', 'jute', 'records'],
  },
  sasl: {
    base: [],
    gssapi: ['base'],
    jaas: ['base', 'gssapi'],
  },
  admin: {
    base: [],
    queries: ['base'],
    channel: ['base', 'queries'],
    listener: ['base', 'queries', 'channel'],
    static: [],
    http: ['base', 'listener', 'static'],
    members: ['base'],
    metrics: ['base', 'channel', 'http'],
    cluster: ['base', 'channel', 'http', 'members', 'metrics'],
    log: ['base', 'queries'],
    identity: ['base', 'queries', 'channel', 'listener', 'http'],
    znodes: ['base', 'queries', 'channel', 'http'],
    writes: ['base', 'channel', 'listener', 'http', 'identity', 'znodes'],
    changes: ['base', 'queries', 'channel', 'http', 'log', 'znodes'],
    past: ['base', 'queries', 'channel', 'changes', 'http', 'log', 'znodes'],
    sessions: ['base', 'queries', 'channel', 'http', 'identity', 'members', 'znodes'],
    locks: ['base', 'channel', 'http', 'log', 'sessions', 'znodes'],
    commands: ['base', 'queries', 'channel', 'listener', 'http', 'identity'],
  },
  server: {
    base: [],
    'ports/snappy': [],
    logging: ['base'],
    ports: ['base', 'ports/snappy'],
    'configuration/settings': ['logging'],
    messages: ['base', 'logging'],
    history: ['base', 'logging', 'ports'],
    'directory-lock': ['base', 'ports'],
    audit: ['base', 'configuration/settings', 'logging', 'ports'],
    'configuration/values': ['configuration/settings'],
    listener: ['base', 'configuration/settings', 'logging'],
    'io-threads': ['base', 'listener', 'logging'],
    security: ['configuration/settings', 'logging'],
    'security/access': ['configuration/settings', 'logging'],
    'configuration/keys': ['configuration/settings', 'configuration/values', 'logging'],
    'four-letter-words': ['configuration/settings', 'listener', 'logging'],
    'security/sasl': ['base', 'configuration/settings', 'logging', 'security'],
    'security/tls': ['base', 'configuration/settings', 'listener', 'logging', 'security'],
    'security/tls-threads': [
      'base',
      'configuration/settings',
      'io-threads',
      'listener',
      'logging',
      'ports',
      'security/tls',
    ],
    configuration: [
      'base',
      'configuration/keys',
      'configuration/settings',
      'configuration/values',
      'ports',
    ],
    offline: ['configuration', 'ports'],
    'security/members': [
      'base',
      'configuration/settings',
      'listener',
      'logging',
      'ports',
      'security',
      'security/tls',
    ],
    'admin/sampling': ['four-letter-words', 'logging'],
    'admin/access': ['base', 'configuration/settings'],
    'admin/base': [
      'admin/access',
      'admin/sampling',
      'configuration/settings',
      'four-letter-words',
      'listener',
      'logging',
    ],
    'admin/sessions': ['base', 'admin/base'],
    'admin/backup': ['base', 'admin/base', 'ports'],
    'admin/past': ['admin/base', 'ports'],
    'admin/commands': ['admin/base', 'configuration/settings', 'four-letter-words', 'listener'],
    'admin/znodes': ['admin/access', 'admin/base', 'listener'],
    admin: [
      'base',
      'admin/access',
      'admin/backup',
      'admin/base',
      'admin/commands',
      'admin/past',
      'admin/sampling',
      'admin/sessions',
      'admin/znodes',
      'configuration/settings',
      'four-letter-words',
      'listener',
      'logging',
      'security',
      'security/tls',
    ],
  },
  cli: {
    terminal: [],
    base: [],
    admin: ['base', 'terminal'],
    'shell/base': [],
    'test-server': [],
    playground: ['base'],
    'shell/commands': ['shell/base'],
    'shell/friendly/base': ['admin', 'shell/base', 'shell/commands', 'terminal'],
    'shell/friendly/commands': [
      'admin',
      'shell/base',
      'shell/commands',
      'shell/friendly/base',
      'terminal',
    ],
    'shell/friendly': [
      'shell/base',
      'shell/commands',
      'shell/friendly/base',
      'shell/friendly/commands',
      'terminal',
    ],
    shell: [
      'base',
      'shell/base',
      'shell/commands',
      'shell/friendly',
      'shell/friendly/base',
      'shell/friendly/commands',
      'terminal',
    ],
    completion: ['shell', 'shell/commands', 'shell/friendly'],
    bench: ['base', 'shell'],
    init: ['base', 'bench', 'shell/base'],
    ensemble: ['base', 'init'],
    'operations/connection': ['shell'],
    'operations/base': ['base', 'terminal'],
    'operations/stores': ['base'],
    'operations/source': ['operations/stores', 'operations/base'],
    'operations/subtree': ['base', 'operations/base', 'operations/connection', 'operations/source'],
    'operations/restore': [
      'operations/connection',
      'operations/subtree',
      'base',
      'operations/base',
      'operations/source',
      'operations/stores',
    ],
    'operations/backup': [
      'base',
      'bench',
      'operations/base',
      'operations/source',
      'operations/stores',
    ],
    'operations/files': ['base', 'terminal', 'shell/base', 'operations/base', 'operations/source'],
    'operations/doctor/probes': ['admin', 'bench', 'operations/backup', 'operations/stores'],
    'operations/doctor/checks': ['operations/doctor/probes'],
    'operations/doctor': [
      'base',
      'bench',
      'operations/base',
      'operations/connection',
      'operations/doctor/checks',
      'operations/doctor/probes',
    ],
    'operations/history': [
      'base',
      'terminal',
      'operations/base',
      'operations/files',
      'operations/source',
      'operations/stores',
    ],
    operations: [
      'operations/doctor',
      'operations/files',
      'operations/history',
      'operations/restore',
      'operations/subtree',
      'operations/backup',
    ],
  },
  simulator: {
    base: [],
    world: ['base'],
    standalone: ['base', 'world'],
    model: ['base', 'standalone', 'world'],
    members: ['base', 'model', 'world'],
    cluster: ['members', 'standalone', 'world'],
    election: ['world'],
    faults: ['base', 'members', 'world'],
    checkers: ['base', 'faults', 'members', 'model', 'standalone', 'world'],
    clients: ['base', 'checkers', 'members', 'model', 'world'],
    deadlines: ['checkers', 'clients', 'members', 'model', 'world'],
    ensemble: [
      'base',
      'checkers',
      'clients',
      'cluster',
      'deadlines',
      'faults',
      'members',
      'model',
      'standalone',
      'world',
    ],
    recorded: ['base', 'checkers', 'model', 'world'],
    regressions: ['clients', 'ensemble', 'members', 'model', 'world'],
    'recipes/world': ['base', 'ensemble', 'faults', 'members', 'world'],
    'recipes/scenarios': ['base', 'recipes/world'],
    recipes: ['base', 'faults', 'members', 'recipes/scenarios', 'recipes/world', 'world'],
    mutants: [],
    backup: ['base', 'checkers', 'cluster', 'ensemble', 'members', 'model', 'standalone', 'world'],
  },
};

/**
 * A folder of recipes may import the client, the primitives, and some other recipes.
 *
 * @param {readonly string[]} others
 */
function recipe(...others) {
  return [
    'base',
    'operations',
    'client',
    'recipes/primitives',
    ...others.map((one) => `recipes/${one}`),
  ];
}

/**
 * A folder of the console may import its foundations, and some other views.
 *
 * @param {readonly string[]} others
 */
function view(...others) {
  return ['base', 'language', 'data', 'widgets', ...others];
}

const folderRules = Object.entries(folders).flatMap(([name, rows]) => {
  const source = `^packages/${name}/src/`;
  const above = new Set();
  const rules = Object.entries(rows).map(([folder, allowed]) => {
    for (const one of allowed) {
      if (!above.has(one)) throw new Error(`folders.${name}.${folder}: no row above it is ${one}`);
    }
    above.add(folder);
    return {
      name: `${name}-${folder.replaceAll('/', '-')}-imports`,
      comment: `${name}/${folder} may import ${allowed.join(', ') || 'no other folder'}`,
      severity: 'error',
      from: { path: `${source}${folder}/[^/]+$`, pathNot: testSource },
      to: { path: source, pathNot: `${source}(${[folder, ...allowed].join('|')})/[^/]+$` },
    };
  });
  return [
    ...rules,
    {
      name: `${name}-folders`,
      comment: 'A new folder needs a row in the table of folders',
      severity: 'error',
      from: {
        path: `${source}.+/`,
        pathNot: `${testSource}|${source}(${[...above].join('|')})/[^/]+$`,
      },
      to: {},
    },
  ];
});

const directions = Object.entries(mayImport).map(([name, allowed]) => {
  const reachable = [name, ...allowed].join('|');
  return {
    name: `${name}-imports`,
    comment: `${name} may import ${allowed.join(', ') || 'no other package'}`,
    severity: 'error',
    from: { path: `^packages/${name}/src/` },
    to: { path: '^(packages|@meerkat)/', pathNot: `^(packages|@meerkat)/(${reachable})(/|$)` },
  };
});

// dependency-cruiser does not tell its parser which files have JSX.
const parser = require('@swc/core').Compiler.prototype;
parser.parseFileSync = new Proxy(Reflect.get(parser, 'parseFileSync'), {
  apply: (parse, compiler, [file, options]) =>
    parse.call(compiler, file, { ...options, tsx: file.endsWith('.tsx') }),
});

module.exports = {
  forbidden: [
    ...directions,
    ...folderRules,
    {
      name: 'packages-by-name',
      comment: 'Another package is imported by its name, through an index.ts that it exports',
      severity: 'error',
      from: { path: '^packages/([^/]+)/src/' },
      to: {
        path: '^packages/[^/]+/',
        pathNot: '^packages/$1/src/|^packages/[^/]+/dist/([a-z]+/index|index)[.](js|d[.]ts)$',
      },
    },
    {
      name: 'no-node-modules-of-the-platform',
      comment: 'protocol, api, engine and archive run anywhere: no module of Node',
      severity: 'error',
      from: { path: '^packages/(protocol|api|engine|archive)/src/', pathNot: testSource },
      to: { dependencyTypes: ['core'] },
    },
    {
      name: 'runs-in-browsers',
      comment: 'The playground runs these in a browser: they must not lead to a module of Node',
      severity: 'error',
      from: {
        path: '^packages/(client/src/(browser|core|recipes/index)|cli/src/shell/index|simulator/src/browser)[.]ts$',
      },
      to: { path: '^[a-z_:/]+$|^packages/(client|sasl|tls)/dist/index[.]js$', reachable: true },
    },
    {
      name: 'no-npm-dependency',
      comment: 'protocol, engine and client are written here, without a dependency',
      severity: 'error',
      from: { path: '^packages/(protocol|engine|client)/src/', pathNot: testSource },
      to: { path: 'node_modules/', pathNot: '^packages/|@meerkat/' },
    },
    {
      name: 'declared-dependencies',
      comment: "A package's production code imports only what its package.json lists",
      severity: 'error',
      from: { path: productionSource, pathNot: testSource },
      // An optional peer dependency is also reported as npm-no-pkg.
      to: {
        dependencyTypes: ['npm-dev', 'npm-no-pkg', 'npm-unknown'],
        dependencyTypesNot: ['npm-peer'],
      },
    },
    {
      name: 'no-test-code-in-production',
      comment: 'Production code does not import tests or their support',
      severity: 'error',
      from: { path: productionSource, pathNot: testSource },
      to: { path: testSource },
    },
    {
      name: 'resolvable',
      comment: 'The import leads nowhere',
      severity: 'error',
      from: {},
      to: { couldNotResolve: true },
    },
    {
      name: 'no-cycles',
      comment: 'Split the file, or move what both need below them',
      severity: 'error',
      from: {},
      to: { circular: true },
    },
  ],
  options: {
    // TypeScript 7 offers no parser to JavaScript programs.
    parser: 'swc',
    includeOnly: {
      path: '^(packages/[^/]+/(src|dist|bin)|tests|bench|node_modules|@meerkat)/|^[a-z_:/]+$',
    },
    // The dependencies of tests/runners are installed in that folder, those of the programs in
    // tests/release/npm/testdata in a temporary project.
    exclude: {
      path: '^tests/(runners|release/npm/testdata)/|^(packages/[^/]+|tests)/dist/.*(?<!index[.]js)$',
    },
    doNotFollow: { path: 'node_modules|/dist/' },
    enhancedResolveOptions: { exportsFields: ['exports'], conditionNames: ['import', 'default'] },
  },
};
