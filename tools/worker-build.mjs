// Builds a worker of the playground with short names for the members of its classes.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { parseSync } from '@swc/core';
import { build } from 'esbuild';

/** Keys that are in no trace, file or packet. The tests in a browser compare the hashes. */
const innerKeysOfSeeds =
  /^(on|is(?!Final)|has|may|can)[A-Z]|(Hi|Lo|Text|Directory|Index|Addresses|Path|Type)$/;

/** Further keys of the engine's own objects, which no worker writes or shows. */
const engineKeys = new Set(
  `lastProcessedZxid dataStart dataEnd authIds authStart identityConnections pathLength
  offersKeeperWrites recentChanges ephemeralError unnamedPaths admitSession hashSeed
  idsByScheme longLists signIns failedRemovals averagedPauses writeShares lightDivisor statsPath
  limitsPath toFollowers toObservers replaceSmallFile writePath writeRecord skipRecord aclId parentOf
  digestHash lastType lastXid endOffset requestRoll confirmEpoch neededZxid
  coveredZxid paceZxid paceTick sharedZxid oldestZxid lastHeardHalfTick deadlineTick
  clearMessages proposedMembers lookingVote selectMembers skippedSnapshots pingSearchesPerTimeout
  allowSaslFailedClients certificateScheme saslSuperusers anySaslUserId requiredSchemes
  decreaseRatio dropIncrease dropDecrease claimText loggedText beforeAclChange connectAll nameLength
  secureClient authProviders areEnough asLeader nextLeader beforeNaming laterAcks
  configText staleConnectionCheck staleLatencyCheck dropStale withLastZxid putBeforeLog
  datadirAutocreate`.split(/\s+/),
);

/** Quantities and settings. A trace has those that the simulator names, and those of elections. */
const quantities = /(Max|Min|Ms|Ticks|Bytes|Kb|Units|Count|Length|Enabled|File)$/;

/**
 * Builds twice: the first output shows which members can be renamed.
 * @param {import('esbuild').BuildOptions & { write: false }} options
 * @param {readonly import('esbuild').OutputFile[]} page the files that send messages to the worker
 * @param {RegExp} [innerKeys] see `renamableMembers`
 */
export async function buildWorker(options, page, innerKeys) {
  const plugins = [
    withoutWebAssembly(),
    withoutRules(),
    withoutSasl(),
    withoutSrv(),
    ...(options.plugins ?? []),
  ];
  const { outputFiles, metafile } = await build({ ...options, plugins, metafile: true });
  const inputs = Object.keys(metafile.inputs).map((path) =>
    resolve(options.absWorkingDir ?? '', path),
  );
  const others = [...textsOf(page), ...inputs.flatMap(namespaceMembersIn)].join('\n');
  const members = renamableMembers(textsOf(outputFiles), others, innerKeys ?? seedKeysOf(inputs));
  return build({ ...options, plugins, mangleProps: new RegExp(`^(?:${members.join('|')})$`) });
}

/**
 * Gives the assertions of some files one message. They stay on.
 * @param {RegExp} filter the paths of files in which no deliberate fault breaks one
 * @returns {import('esbuild').Plugin}
 */
export function withShortAssertions(filter) {
  // The compiler prints a call on one line, with the message before the numbers.
  const message = /^(\s*assert\(.*, )(?:'[^'\n]+'|"[^"\n]+")(?:, [^'"\n]+)?\);$/gm;
  return {
    name: 'with-short-assertions',
    setup: (plugin) =>
      plugin.onLoad({ filter }, ({ path }) => ({
        contents: readFileSync(path, 'utf8').replace(message, "$1'an invariant of the engine');"),
      })),
  };
}

/**
 * Leaves out the comparison of two lists with one version. All members of a lesson have the same.
 * @returns {import('esbuild').Plugin}
 */
export function withEqualLists() {
  const contents = 'export const configDifference = () => null;';
  return replacing(/[\\/]config-difference\.js$/, contents);
}

/**
 * Leaves out the audit records, which a lesson discards. In a seed, their size can delay a write.
 * @returns {import('esbuild').Plugin}
 */
export function withoutAudit() {
  const contents = `export class AuditTrail {
    onSubmitted() {} onApplied() {} onRefused() {} onEphemeralDeleted() {} start() {} stop() {} flush() {}
  }`;
  return replacing(/[\\/]audit-trail\.js$/, contents);
}

/** @param {readonly string[]} inputs the paths of the files of a seed's worker */
function seedKeysOf(inputs) {
  const own = inputs.filter((path) => /simulator[\\/]dist/.test(path) && existsSync(path));
  const named = new Set(own.flatMap((path) => readFileSync(path, 'utf8').match(/\w+/g) ?? []));
  for (const name of ['listenAttemptsMax', 'unnamedStreamsMax', 'unknownServersMax'])
    named.add(name);
  /** @param {string} name */
  const test = (name) => innerKeysOfSeeds.test(name) || (quantities.test(name) && !named.has(name));
  return { test };
}

/**
 * Returns what a file takes from its `import * as`. Under another name, esbuild finds no such
 * export.
 * @param {string} path
 */
function namespaceMembersIn(path) {
  const code = existsSync(path) ? readFileSync(path, 'utf8') : '';
  return [...code.matchAll(/^import \* as (\w+)/gm)].flatMap(
    ([, name]) => code.match(new RegExp(`\\b${name}\\.\\w+`, 'g')) ?? [],
  );
}

/**
 * The members of classes and the `on…` callbacks, of two words or more, whose names only the code
 * of the worker uses. A name stays if the platform or the page has it too, and if it is a string or
 * another key: it could then be in a file or in a message.
 * @param {readonly string[]} worker the minified code of each file
 * @param {string} page minified code
 * @param {Pick<RegExp, 'test'>} innerKeys the keys that are in no file or message; default:
 * `innerKeysOfSeeds`
 */
export function renamableMembers(worker, page, innerKeys = innerKeysOfSeeds) {
  const { members, keys } = namesIn(worker);
  const kept = new Set([
    ...builtInNames(),
    ...(page.match(/\w+/g) ?? []),
    ...(worker.join('\n').match(/(?<=["'`])\w+(?=["'`])/g) ?? []),
    ...keys.filter((name) => !innerKeys.test(name) && !engineKeys.has(name)),
  ]);
  const names = [...new Set([...members, ...keys])];
  return names.filter((name) => /^[a-z]+[A-Z]/.test(name) && !kept.has(name));
}

/**
 * Returns the members of classes, and the keys of object literals. A destructuring has no keys.
 * @param {readonly string[]} files
 */
function namesIn(files) {
  /** @type {{ members: string[], keys: string[] }} */
  const names = { members: [], keys: [] };
  /** @param {unknown} value */
  const visit = (value) => {
    if (typeof value !== 'object' || value === null) return;
    const node = /** @type {SyntaxNode} */ (value);
    if (node.type === 'ClassMethod' || node.type === 'ClassProperty') {
      names.members.push(node.key?.value ?? '');
    }
    for (const property of node.type === 'ObjectExpression' ? (node.properties ?? []) : []) {
      const { value: name } = property.key ?? property;
      if (typeof name === 'string') names.keys.push(name);
    }
    for (const child of Object.values(value)) visit(child);
  };
  for (const code of files) visit(parseSync(code, { syntax: 'ecmascript' }));
  return names;
}

/**
 * @typedef {{ type?: string, value?: string, key?: SyntaxNode, properties?: SyntaxNode[] }}
 * SyntaxNode
 */

/**
 * Leaves out the compiled checksums, which pay only for megabytes. The engine then computes the
 * same sums in JavaScript, as in a browser without SIMD.
 * @returns {import('esbuild').Plugin}
 */
function withoutWebAssembly() {
  const contents = "export const checksumsModuleHex = '';";
  return replacing(/simd[\\/]generated\.js$/, contents);
}

/**
 * Leaves out the rules for users and addresses. No lesson and no seed of an ensemble sets one.
 * @returns {import('esbuild').Plugin}
 */
function withoutRules() {
  const contents = `
    export class RuleTable { covers() {} forbids() {} }
    export class RuleEnforcement { refresh() {} onOpened() {} onSignedIn() {} }`;
  return replacing(/[\\/]rule-(table|enforcement)\.js$/, contents);
}

/**
 * Leaves out SASL in client and server. No client of a lesson or a seed has that option.
 * @returns {import('esbuild').Plugin}
 */
function withoutSasl() {
  const contents = `
    export function createMechanism() { throw new Error('This page has no SASL'); }
    export class SaslExchange {}
    export class SimulatedAuthenticator {}
    export const saslStepMs = 0;
    export class SaslRequests { handle() { createMechanism(); } closeOverdue() {} forget() {} close() {} }`;
  const filter = /[\\/](sasl[\\/]mechanism|sasl-(exchange|requests)|simulated-authenticator)\.js$/;
  return replacing(filter, contents);
}

/**
 * Leaves out the client's lookup of SRV records. A simulated network has no DNS.
 * @returns {import('esbuild').Plugin}
 */
function withoutSrv() {
  return replacing(/[\\/]srv-servers\.js$/, 'export class SrvServers {}');
}

/**
 * Replaces the files that match with other code.
 * @param {RegExp} filter
 * @param {string} contents
 * @returns {import('esbuild').Plugin}
 */
function replacing(filter, contents) {
  return { name: 'replacing', setup: (plugin) => plugin.onLoad({ filter }, () => ({ contents })) };
}

/**
 * The members that TypeScript declares for the language and for workers. The lock file pins them,
 * so every version of Node.js builds the same files.
 */
function builtInNames() {
  const compiler = `@typescript/typescript-${process.platform}-${process.arch}/package.json`;
  const folder = new URL('lib/', import.meta.resolve(compiler));
  const member = /(?<=^\s+(?:readonly |get |function )?)\w+(?=\??[:(<])/gm;
  return readdirSync(folder)
    .filter((name) => /^lib\.(es|webworker)/.test(name))
    .flatMap((name) => readFileSync(new URL(name, folder), 'utf8').match(member) ?? []);
}

/** @param {readonly import('esbuild').OutputFile[]} files */
function textsOf(files) {
  return files.flatMap(({ path, text }) => (path.endsWith('.js') ? text : []));
}
