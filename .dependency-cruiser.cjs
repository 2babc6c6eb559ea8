// The imports that are allowed (docs: ARCHITECTURE.md). A package is imported by its name, which
// resolves to packages/<name>/src/index.ts; the sources of one package never name a file of
// another.
const { folders } = require('./tools/checks/folder-imports.cjs');

const productionSource = '^packages/[^/]+/src/';
const testSource = '[.]test[.]ts$|/src/.*testing/';

/** The channel between the threads takes the types of all queries from here. */
const adminQueries = '^packages/server/src/admin/answers[.]ts$';

/** @type {Record<string, readonly string[]>} */
const mayImport = {
  protocol: [],
  api: ['protocol'],
  console: ['protocol', 'api'],
  security: ['protocol'],
  engine: ['protocol'],
  world: ['protocol', 'engine'],
  subtree: ['protocol', 'api', 'client'],
  archive: ['protocol', 'engine', 'subtree'],
  server: ['protocol', 'security', 'engine', 'api', 'client', 'subtree', 'archive'],
  client: ['protocol', 'security'],
  shell: ['protocol', 'client', 'subtree'],
  cli: [
    'protocol',
    'shell',
    'api',
    'security',
    'client',
    'server',
    'testing',
    'engine',
    'subtree',
    'archive',
  ],
  simulator: ['protocol', 'engine', 'world', 'client', 'subtree', 'archive'],
  playground: ['console', 'protocol', 'engine', 'client', 'shell', 'world', 'simulator'],
  testing: ['protocol', 'engine', 'server', 'client', 'world'],
};

/** Further packages for tests, which run a server in memory or move a clock. */
const testsMayImport = new Map([
  ['client', ['world']],
  ['server', ['world']],
  ['shell', ['world']],
]);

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
      to: {
        path: source,
        pathNot: [`${source}(${[folder, ...allowed].join('|')})/[^/]+$`, adminQueries],
      },
    };
  });
  return [
    ...rules,
    {
      name: `${name}-folders`,
      comment: 'A new folder needs a place in tools/checks/folder-imports.cjs',
      severity: 'error',
      from: {
        path: `${source}.+/`,
        pathNot: `${testSource}|${source}(${[...above].join('|')})/[^/]+$`,
      },
      to: {},
    },
  ];
});

/** The libraries of `cli`, lowest level first. The commands stand above them. */
const cliLevels = [['base'], ['machine', 'admin'], ['lookup'], ['folder', 'past']];

const cliRules = [
  ...cliLevels.flatMap((level, at) =>
    level.map((name) => cliRule(name, name, [name, ...cliLevels.slice(0, at).flat()])),
  ),
  cliRule('commands', 'commands/([^/]+)', ['commands/$1', ...cliLevels.flat()]),
  {
    name: 'cli-folders',
    comment: 'A new library needs a level in .dependency-cruiser.cjs',
    severity: 'error',
    from: {
      path: '^packages/cli/src/.+/',
      pathNot: `${testSource}|^packages/cli/src/(${cliLevels.flat().join('|')}|commands)/`,
    },
    to: {},
  },
];

/**
 * @param {string} name of the rule
 * @param {string} folder a pattern
 * @param {readonly string[]} allowed the folders that it may import
 */
function cliRule(name, folder, allowed) {
  const source = '^packages/cli/src/';
  return {
    name: `cli-${name}-imports`,
    comment: 'A library imports only lower ones, and a command imports no other command',
    severity: 'error',
    from: { path: `${source}${folder}/`, pathNot: testSource },
    to: { path: source, pathNot: `${source}(${allowed.join('|')})/` },
  };
}

/**
 * @param {string} name of the rule
 * @param {{ path: string, pathNot?: string }} from
 * @param {readonly string[]} packages that these files may import
 */
function importRule(name, from, packages) {
  const reachable = `^(packages|@meerkat)/(${packages.join('|')})(/|$)`;
  return {
    name: `${name}-imports`,
    comment: `These files may import only ${packages.join(', ')}`,
    severity: 'error',
    from,
    to: { path: '^(packages|@meerkat)/', pathNot: reachable },
  };
}

const directions = Object.entries(mayImport).flatMap(([name, allowed]) => {
  const path = `^packages/${name}/src/`;
  const forTests = testsMayImport.get(name) ?? [];
  // The second rule covers all files; the first is stricter for production code.
  return [
    importRule(name, { path, pathNot: testSource }, [name, ...allowed]),
    importRule(`${name}-test`, { path }, [name, ...allowed, ...forTests]),
  ];
});

// dependency-cruiser does not tell its parser which files have JSX.
const parser = require('@swc/core').Compiler.prototype;
parser.parseFileSync = new Proxy(Reflect.get(parser, 'parseFileSync'), {
  apply: (parse, compiler, [file, options]) =>
    parse.call(compiler, file, { ...options, tsx: file.endsWith('.tsx') }),
});

// The visitor of swc does not know `using`, whose declarators are like those of `const`.
const visitor = require('@swc/core/Visitor').Visitor.prototype;
// oxlint-disable-next-line typescript/unbound-method
visitor.visitStatement = new Proxy(visitor.visitStatement, {
  apply: (visit, self, [node]) =>
    node.type === 'UsingDeclaration'
      ? { ...node, decls: self.visitVariableDeclarators(node.decls) }
      : visit.call(self, node),
});

module.exports = {
  forbidden: [
    ...directions,
    ...folderRules,
    ...cliRules,
    {
      name: 'packages-by-name',
      comment: 'Another package is imported by its name, through a file that it exports',
      severity: 'error',
      from: { path: '^packages/([^/]+)/src/' },
      to: {
        path: '^packages/[^/]+/',
        // The tests of one package may use the helpers of another.
        pathNot: '^packages/$1/|/src/testing/',
        dependencyTypes: ['local', 'aliased-subpath-import'],
      },
    },
    {
      name: 'one-entry-to-trust',
      comment: 'Only Trust weighs the record of the voters: ask it',
      severity: 'error',
      from: { path: '^packages/engine/src/(?!replication/trust/)' },
      to: { path: '^packages/engine/src/replication/trust/(?!(trust|heard-voters)[.]ts$)' },
    },
    {
      name: 'few-fields-of-a-member',
      comment: 'Only a member and its roles have the whole context: name your fields with Needs',
      severity: 'error',
      from: {
        path: '^packages/engine/src/',
        pathNot: '/(needs|member|member-status|join-attempts|leader|learner)[.]ts$',
      },
      to: { path: '^packages/engine/src/replication/state/member-context[.]ts$' },
    },
    {
      name: 'features-are-extensions',
      comment: 'Replication names a feature only in extensions/, and in the layout of a claim',
      severity: 'error',
      from: { path: '^packages/engine/src/replication/(?!extensions/|wire/additions[.])' },
      to: { path: '^packages/engine/src/.*(password|replication/extensions/(?!extensions[.]ts))' },
    },
    {
      name: 'no-node-modules-of-the-platform',
      comment: 'protocol, api, engine and archive (but for log/ and node/) use no module of Node',
      severity: 'error',
      from: {
        path: '^packages/(protocol|api|engine|archive)/src/',
        pathNot: `${testSource}|^packages/(archive/src/(log|node)|protocol/src/node)/`,
      },
      to: { dependencyTypes: ['core'] },
    },
    {
      name: 'runs-in-browsers',
      comment: 'The playground runs these in a browser: they must not lead to a module of Node',
      severity: 'error',
      from: {
        path: '^packages/(client/src/(browser|core|recipes/index)|shell/src/index|world/src/index|simulator/src/browser)[.]ts$',
      },
      to: {
        path: '^[a-z_:/]+$|^packages/security/',
        reachable: true,
      },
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
      path: '^(packages/[^/]+/(src|bin)|tests|bench|node_modules|@meerkat)/|^[a-z_:/]+$',
    },
    // The dependencies of tests/runners are installed in that folder, those of the programs in
    // tests/release/npm/testdata in a temporary project.
    exclude: { path: '^tests/(runners|release/npm/testdata)/' },
    doNotFollow: { path: 'node_modules' },
    enhancedResolveOptions: { exportsFields: ['exports'], conditionNames: ['import', 'default'] },
  },
};
