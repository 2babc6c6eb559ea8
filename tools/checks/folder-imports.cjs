// The imports that are allowed between the folders of a package, for .dependency-cruiser.cjs.
// Files beside the folders (`index.ts`) put the package together: they may import every folder, and
// no folder imports them.

/** The tree and the types of its parts. */
const tree = ['tree', 'tree/memory', 'tree/znodes', 'tree/quotas', 'tree/walks'];

/**
 * The folders of the engine, each with the other folders that it may import. A row names only rows
 * above it, so there are no cycles.
 *
 * @type {Record<string, readonly string[]>}
 */
const engine = {
  quorum: [],
  simd: [],
  base: ['quorum', 'simd'],
  'tree/memory': [],
  'tree/znodes': ['base', 'tree/memory'],
  'tree/quotas': ['tree/memory', 'tree/znodes'],
  'tree/walks': ['base', 'tree/memory', 'tree/znodes'],
  tree: ['base', 'tree/memory', 'tree/quotas', 'tree/walks', 'tree/znodes'],
  watches: ['base', 'tree/memory', 'tree/znodes'],
  sessions: ['base'],
  'storage/files': ['base', 'quorum'],
  'storage/chain': ['base', 'storage/files'],
  'storage/log': ['base', 'simd', 'storage/chain', 'storage/files'],
  'storage/snapshot': ['base', 'storage/files', 'storage/log'],
  storage: ['base', 'storage/chain', 'storage/files', 'storage/log', 'storage/snapshot'],
  election: ['base', 'quorum'],
  access: ['base', ...tree],
  audit: ['base', 'access', 'storage/files'],
  rules: ['base', 'access', ...tree],
  transactions: ['base', 'access', 'audit', 'rules', 'sessions', ...tree, 'watches'],
  connections: ['base', 'rules', 'sessions', 'watches'],
  authentication: ['base', 'access', 'connections', 'transactions'],
  database: ['base', 'access', 'sessions', 'storage', 'transactions', ...tree],
  'requests/reads': ['base', 'access', 'connections', 'rules', 'transactions', ...tree, 'watches'],
  'requests/writes': [
    'base',
    'access',
    'connections',
    'rules',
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
    'rules',
    'sessions',
    'transactions',
    'watches',
  ],
  'replication/wire': [
    'base',
    'quorum',
    'requests',
    'requests/writes',
    'sessions',
    'storage/files',
    'storage/snapshot',
    'transactions',
    ...tree,
  ],
  'replication/trust': [
    'base',
    'database',
    'election',
    'quorum',
    'replication/wire',
    'storage',
    'storage/files',
  ],
  'replication/liveness': [
    'base',
    'database',
    'election',
    'quorum',
    'replication/trust',
    'replication/wire',
    'sessions',
  ],
  // The roles import neither this folder nor `requests`: they reach clients by `ClientService`.
  'replication/clients': [
    'base',
    'connections',
    'database',
    'replication/liveness',
    'requests',
    'requests/writes',
    'sessions',
    'transactions',
  ],
  'replication/state': [
    'base',
    'database',
    'election',
    'quorum',
    'replication/clients',
    'replication/liveness',
    'replication/trust',
    'replication/wire',
    'storage',
    'storage/log',
    'transactions',
  ],
  'replication/learner-master': [
    'base',
    'quorum',
    'replication/liveness',
    'replication/state',
    'replication/wire',
    'storage',
    'storage/chain',
    'storage/files',
    'storage/log',
    'transactions',
  ],
  'replication/leader': [
    'base',
    'election',
    'quorum',
    'replication/learner-master',
    'replication/liveness',
    'replication/state',
    'replication/trust',
    'replication/wire',
    'requests/writes',
    'sessions',
    'storage/files',
    'transactions',
  ],
  'replication/learner': [
    'base',
    'election',
    'storage/files',
    'storage/log',
    'connections',
    'quorum',
    'replication/learner-master',
    'replication/liveness',
    'replication/state',
    'replication/trust',
    'replication/wire',
    'requests/writes',
    'sessions',
    'transactions',
  ],
  // The roles do not import this folder: they call the hooks of `Extension`.
  'replication/extensions': [
    'election',
    'replication/learner-master',
    'replication/state',
    'replication/wire',
    'sessions',
  ],
  replication: [
    'base',
    'database',
    'election',
    'quorum',
    'replication/extensions',
    'replication/leader',
    'replication/learner',
    'replication/learner-master',
    'replication/liveness',
    'replication/state',
    'replication/wire',
    'storage',
    'transactions',
  ],
};

/** The folders of the other packages, lowest first. A folder may import those before it. */
const layers = {
  api: 'base time schemas text transfer locks',
  world: 'base ports standalone',
  archive: `
    base authors source values subtree history/index history store restore archiver log node`,
  security: `
    tls/base tls/x509 tls/stores tls/trust tls/revocation tls sasl/base sasl/gssapi sasl/jaas sasl`,
  client: `
    base servers sasl node operations requests watches session znodes client recipes/primitives
    recipes/barriers recipes/caches recipes/locks recipes/elections recipes/queues recipes/config
    recipes/membership recipes/transactions recipes/discovery recipes/values recipes/ids recipes`,
  console: `
    base language data widgets shared content charts frame member overview locks clients changes
    tree/outline tree/actions tree`,
  playground: `
    recording playback programs lessons lessons/course recorder world worker seeds seeds/runner
    page/base page/lesson page/panels page/frame page/stage page/timeline page/seed-player
    page/controls page/free-mode page`,
  protocol: 'base jute records sasl node',
  server: `
    base ports/snappy logging runtime ports configuration/settings messages history directory-lock
    audit configuration/values listener threads threads/placement security security/access
    configuration/keys four-letter-words security/sasl security/tls threads/tls configuration
    offline kit security/members backup
    members memory admin/base admin/channel admin/sampling admin/access admin/listener admin/static
    admin/inquiries admin/http admin/identity admin/metrics admin/cluster admin/znodes admin/writes admin/record
    admin/changes admin/past admin/sessions admin/costs admin/rules admin/locks admin/commands admin/backup admin`,
  subtree: 'base tree plan check apply export',
  shell: 'base commands',
  simulator: `
    allowances model members cluster election faults checkers clients deadlines ensemble liveness harm file-loss
    recorded regressions recipes/world recipes/scenarios recipes subtree backup series branches mutants explorer`,
};

/** @type {Record<string, Record<string, readonly string[]>>} */
const folders = { engine };
for (const [name, text] of Object.entries(layers)) {
  const order = text.trim().split(/\s+/);
  folders[name] = Object.fromEntries(order.map((folder, at) => [folder, order.slice(0, at)]));
}

module.exports = { folders };
