import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import {
  allowsDefaultPrune,
  callArchivers,
  DrillJournal,
  listWriters,
  openCalls,
  RestoredLine,
} from '@meerkat/archive';
import { readStatus } from '@meerkat/archive/member-files';
import {
  ConnectionLossError,
  connect,
  fileStore,
  NoAuthError,
  open,
  QuotaExceededError,
  type ZooKeeper,
} from '@meerkat/client';
import { ConfigCenter } from '@meerkat/client/recipes';
import { isRestoredEpoch, readAcceptance } from '@meerkat/engine';
import { NodeDisk } from '@meerkat/server';
import { IndexFile } from '#packages/archive/src/history/index/index-file.ts';
import { Installation } from '#packages/cli/src/commands/set-up/installation.ts';
import { readMemberDirectory } from '#packages/cli/src/commands/set-up/member-directory.ts';
import { accountName, readAccount } from '#packages/cli/src/folder/account-file.ts';
import { memberWriter, newMembers, setMembers } from '#packages/cli/src/folder/change-ensemble.ts';
import { InitFolder } from '#packages/cli/src/folder/init-folder.ts';
import { readRevision } from '#packages/cli/src/folder/settings-record.ts';
import { openRepository } from '#packages/cli/src/past/open-repository.ts';
import { sessionSecretFile } from '#packages/engine/src/database/password-file.ts';
import { ForeignVoters } from '#packages/engine/src/replication/trust/foreign-voters.ts';
import { passwordStateIn } from '#packages/engine/src/sessions/session-passwords.ts';
import {
  chainText,
  isChainRemoved,
  readChainFile,
  readHistoryRecord,
} from '#packages/engine/src/storage/index.ts';
import { adminKeys } from '../../support/admin/admin-servers.ts';
import { ArchiverProcess } from '../../support/archive/backup-commands.ts';
import { drillEntries } from '../../support/archive/supervised-backup.ts';
import { endOfRecords, logFiles, newestLog } from '../../support/log-files.ts';
import { filesIn } from '../../support/paths.ts';
import { freePort } from '../../support/ports.ts';
import { meerkatCommand, RunningProgram } from '../../support/running-program.ts';
import { type Config, ServerProcess } from '../../support/server-process.ts';
import {
  addressWithPorts,
  auditConfig,
  clientOptions,
  configKeys,
  type Expected,
  openFiles,
  outputOf,
  readTree,
  runIn,
  serverConfig,
  tlsOfUser,
  workFolder,
  writeAudited,
  type Znode,
} from '../../support/stored-data.ts';
import { storedReleases, unpackRelease } from '../../support/stored-releases.ts';
import { patienceMs, until } from '../../support/until.ts';

/*
 * The files of each release open whole in the present code. tests/capture/capture-release.ts has
 * written each archive in testdata with the programs of its release, and `expected.json` from their
 * reports. Never capture a release again to make a test pass.
 */

type Check = (t: TestContext, folder: string, expected: Expected) => Promise<void> | void;

const checks: Readonly<Record<string, Check>> = {
  'data-plain': dataDirectory,
  'data-gzip': dataDirectory,
  'data-snappy': dataDirectory,
  member,
  'config-fallback': configFallback,
  'foreign-voters': foreignVoters,
  init,
  'backup-plain': backup,
  'backup-encrypted': backup,
  history,
  export: exportFile,
  plans,
  clone,
  fork,
  decisions,
  'automatic-decision': automaticDecision,
  adoption,
  'set-up': setUp,
  drills,
  'keeper-writes': keeperWrites,
  audit,
  record,
  'adopted-folder': adoptedFolder,
  'restore-claim': restoreClaim,
  'service-account': serviceAccount,
  chain,
  journal: subtreeJournal,
  'supervised-store': supervisedStore,
};

/** The extracted archives, the oldest first. */
const stored = storedReleases.map((release) => {
  const root = unpackRelease(release);
  return { release, root, formats: readdirSync(root) };
});

/** The values of `RELEASES`, which divides the releases between the levels of the gate. */
const shares: Readonly<Record<string, typeof stored>> = {
  all: stored,
  newest: stored.slice(-1),
  earlier: stored.slice(0, -1),
};
const share = shares[process.env.RELEASES ?? 'all'];
assert.ok(share, `RELEASES is ${process.env.RELEASES}, expected all, newest or earlier`);

test('each format has an example, and each example a check', () => {
  assert.deepEqual(new Set(stored.flatMap(({ formats }) => formats)), new Set(Object.keys(checks)));
});

for (const { release, root, formats } of share) {
  for (const format of formats) {
    test(`the folder ${format} of ${release} opens whole`, async (t) => {
      const folder = await openFiles(join(root, format));
      const check = checks[format];
      assert.ok(check);
      assertReadsHistoryIds(folder);
      assertReadsChains(folder);
      assertReadsSecrets(folder);
      const ids = historyIdsIn(folder);
      await check(t, folder, readJson(folder, 'expected.json') as Expected);
      assertHas(historyIdsIn(folder), ids);
    });
  }
}

/** The ids in the files `historyId`, by path. That of a clone has none before the first start. */
function historyIdsIn(folder: string): Record<string, string> {
  const files = filesIn(folder).filter((file) => file.endsWith('historyId'));
  const idOf = (file: string): string => /"id":"(\w+)"/.exec(readText(folder, file))?.[1] ?? '';
  return Object.fromEntries(files.filter(idOf).map((file) => [file, idOf(file)]));
}

/** A chain that is not understood is written anew, which only a later loss would show. */
function assertReadsChains(folder: string): void {
  for (const file of filesIn(folder).filter((name) => name.endsWith('version-2/chain'))) {
    const directory = dirname(join(folder, file));
    if (isChainRemoved(new NodeDisk(), directory)) continue;
    const content = readChainFile(new NodeDisk(), directory);
    assert.equal(content && chainText(content), readText(folder, file));
  }
}

/** A secret that is not understood is replaced, which ends the sessions at their next handshake. */
function assertReadsSecrets(folder: string): void {
  for (const file of filesIn(folder).filter((name) => name.endsWith(sessionSecretFile))) {
    const stored: unknown = JSON.parse(readText(folder, file));
    assert.deepEqual({ format: 1, ...passwordStateIn(stored) }, stored);
  }
}

/** A field that is not understood gets its default, which only a later fault would show. */
function assertReadsHistoryIds(folder: string): void {
  for (const file of filesIn(folder).filter((name) => name.endsWith('historyId'))) {
    const lines = readText(folder, file).match(/^\{.*/gm) ?? [];
    // An update replaces the fields of the lines before it.
    const { version: _, ...fields } = Object.fromEntries(
      lines.flatMap((line) => Object.entries(JSON.parse(line) as object)),
    );
    assertHas(readHistoryRecord(new NodeDisk(), dirname(join(folder, file))), fields);
  }
}

async function dataDirectory(t: TestContext, folder: string, expected: Expected): Promise<void> {
  const { server, zk } = await serve(t, folder);
  await assertWhole(server.connectString, zk, expected);
}

/** The snapshot and the closed log fit together, so only the chain shows that a log is missing. */
async function chain(t: TestContext, folder: string, { tree }: Expected): Promise<void> {
  const copy = workFolder();
  cpSync(folder, copy, { recursive: true });
  const log = newestLog(join(copy, 'data/version-2'));
  rmSync(log);
  await assert.rejects(serve(t, copy), (error: Error) => error.message.includes(basename(log)));
  if (/^padded /m.test(readText(folder, 'data/version-2/chain'))) {
    const whole = newestLog(join(folder, 'data/version-2'));
    writeFileSync(log, readFileSync(whole).subarray(0, endOfRecords(whole) - 1));
    await assert.rejects(serve(t, copy), /is cut short: it lacks its padding/);
  }
  const { zk } = await serve(t, folder);
  assert.deepEqual(await readTree(zk), tree);
}

async function member(t: TestContext, folder: string, expected: Expected): Promise<void> {
  const dynamicFile = /^dynamicConfigFile=(.*)$/m.exec(readText(folder, 'zoo.cfg'))?.[1] ?? '';
  const address = /;(.*)/.exec(readFileSync(dynamicFile, 'utf8'))?.[1] ?? '';
  await startIn(t, folder);
  const zk = await connect(address, clientOptions);
  await closing(zk, async () => {
    await assertWhole(address, zk, expected);
    const { mzxid } = await zk.setData('/', '');
    assert.equal(mzxid >> 32n, (BigInt(expected.zxid ?? 0) >> 32n) + 1n, 'the next epoch');
  });
}

/** Compares the tree, and then uses what no Stat shows: quotas, kinds of znodes and sessions. */
async function assertWhole(address: string, zk: ZooKeeper, expected: Expected): Promise<void> {
  assert.deepEqual(await readTree(zk), expected.tree);
  for (const [index, root] of ['/snapshot', '/log'].entries()) {
    await assert.rejects(zk.create(`${root}/tenth`), QuotaExceededError);
    for (const path of [`${root}/ttl`, `${root}/container`]) {
      // The TTL counts from now, also if the clock is behind that of the capture.
      await zk.setData(path, '');
      await zk.delete(`${path}/child`);
      await until(`the server deletes ${path}`, async () => (await zk.exists(path)) === null);
    }
    const { id = '', password = '' } = expected.sessions?.[index] ?? {};
    const session = { id: BigInt(id), password: Buffer.from(password, 'hex') };
    const owner = await connect(address, { ...clientOptions, session });
    await closing(owner, async () => {
      assert.deepEqual(await owner.getEphemerals(), [`${root}/ephemeral`]);
    });
    assert.equal(await zk.exists(`${root}/ephemeral`), null);
  }
}

async function configFallback(_: TestContext, folder: string, { facts }: Expected): Promise<void> {
  const zk = open(`127.0.0.1:${await freePort()}`);
  await closing(zk, async () => {
    const fallback = fileStore(join(folder, 'config.json'));
    const options = { keys: configKeys, fallback, fallbackAfterMs: 1, timeoutMs: patienceMs };
    const center = await ConfigCenter.start(zk, '/config', options);
    const { values, versions } = center.current;
    await center.close();
    assert.deepEqual({ values, versions }, facts);
  });
}

function foreignVoters(_: TestContext, folder: string, { facts }: Expected): void {
  const voters = new ForeignVoters(new NodeDisk(), () => {});
  voters.load(folder);
  assert.ok(voters.isForeign(facts as Parameters<ForeignVoters['isForeign']>[0]));
}

async function init(t: TestContext, folder: string, { tree }: Expected): Promise<void> {
  const cluster = join(folder, 'cluster');
  const addresses = await Promise.all(
    ['zk1', 'zk2', 'zk3'].map(async (name) => {
      const config = readText(cluster, name, 'zoo.cfg');
      writeFileSync(join(cluster, name, 'zoo.cfg'), config.replace(/(?<=serverPort=)\d+/, '0'));
      await startIn(t, join(cluster, name));
      return `127.0.0.1:${/^secureClientPort=(\d+)/m.exec(config)?.[1]}`;
    }),
  );
  const as = async (user: string, at: number, use: (zk: ZooKeeper) => Promise<unknown>) => {
    const tls = tlsOfUser(cluster, user);
    const zk = await connect(addresses[at] ?? '', { tls, connectTimeoutMs: patienceMs });
    await closing(zk, () => use(zk));
  };
  for (const at of addresses.keys()) {
    await as('admin', at, async (zk) => assert.deepEqual(await readTree(zk), tree));
  }
  // The shell reads the user's other files.
  const shell = `shell -server ${addresses[0]} -client-configuration client.properties whoami`;
  assert.match(await runIn(join(cluster, 'clients/orders'), meerkatCommand, shell), /CN=orders/);
  // This needs ensemble.json and the authorities.
  await runIn(folder, meerkatCommand, 'user add billing --folder cluster');
  for (const user of ['orders', 'billing']) await as(user, 0, (zk) => zk.create(`/${user}`));
}

async function backup(t: TestContext, folder: string, expected: Expected): Promise<void> {
  const data = join(folder, 'data');
  assertHas({ format: 1, ...readStatus(data) }, readJson(data, 'backup.status'));
  await assertOutputs(folder, expected);
  await runIn(folder, meerkatCommand, 'backup drill --store store --dry-run');

  // The member is down and has no logs, so the archiver has only backup.id and the spool.
  mkdirSync(join(data, 'version-2'));
  const archiver = new ArchiverProcess(t, [join(folder, 'zoo.cfg')]);
  await archiver.untilStored(expected.zxid ?? Number.NaN);
  await archiver.kill();
  await runIn(folder, meerkatCommand, 'backup get restored/data --store store --at latest');
  const { zk } = await serve(t, join(folder, 'restored'));
  assert.deepEqual(await readTree(zk), expected.tree);
}

async function history(t: TestContext, folder: string, expected: Expected): Promise<void> {
  const index = join(folder, 'data/history/index.1');
  const { ino } = statSync(index);
  const hasTimes = readText(index).startsWith('MKI2');
  const { times } = new IndexFile(new NodeDisk(), index);
  await assertOutputs(folder, expected);
  assert.equal(statSync(index).ino, ino, 'the index was replaced');
  // The same queries do replace an index that they cannot use.
  writeFileSync(index, '');
  await assertOutputs(folder, expected);
  assert.ok(statSync(index).size > 0);
  if (hasTimes) assert.deepEqual(times, new IndexFile(new NodeDisk(), index).times);

  // Without the authors, only sessions.log has the addresses.
  rmSync(join(folder, 'data/history'), { recursive: true });
  const port = await freePort();
  await serve(t, folder, adminKeys(port));
  const response = await fetch(`http://127.0.0.1:${port}/api/v1/changes?path=/newest`);
  assertHas(await response.json(), { changes: expected.facts });
}

async function exportFile(t: TestContext, folder: string, { tree }: Expected): Promise<void> {
  const { server, zk } = await serve(t, folder);
  const line = `shell -server ${server.connectString} import /app app.jsonl`;
  await runIn(folder, meerkatCommand, line);
  assert.deepEqual(contentOf(await readTree(zk, '/app')), contentOf(tree));
}

async function plans(t: TestContext, folder: string, expected: Expected): Promise<void> {
  const { server, zk } = await serve(t, folder);
  const zxid = `0x${expected.zxid?.toString(16)}`;
  const runs = [
    ['shown', zxid, `undo ${zxid} --source data`],
    ['interrupted', '/parts', 'undo subtree /parts --resume'],
  ] as const;
  for (const [journal, subject, line] of runs) {
    const address = (expected.facts as Record<string, string>)[journal] ?? '';
    const path = movePlan(join(folder, journal), subject, address, server.connectString);
    const options = `--journal ${journal} --server ${server.connectString} --apply`;
    await runIn(folder, meerkatCommand, `${line} ${options}`);
    assert.ok(!existsSync(path), `the plan in ${journal} was not used`);
  }
  assert.deepEqual(contentOf(await readTree(zk)), contentOf(expected.tree));
}

/** The name of a plan depends on the address of its server. Returns the new path. */
function movePlan(parent: string, subject: string, from: string, to: string): string {
  const pathFor = (address: string): string => {
    const hash = createHash('sha256').update(`${address} ${subject}`).digest('hex');
    return join(parent, `plan-${hash.slice(0, 16)}`);
  };
  renameSync(pathFor(from), pathFor(to));
  return pathFor(to);
}

interface JournalFacts {
  readonly address: string;
  /** A znode of the last part whose reply the run has got, and a znode of the next part. */
  readonly answered: string;
  readonly unanswered: string;
  /** The subtree before the run. */
  readonly damaged: readonly Znode[];
}

/** Ends the run in both directions, after changes that only the fields of the journal reveal. */
async function subtreeJournal(t: TestContext, folder: string, expected: Expected): Promise<void> {
  const { address, answered, unanswered, damaged } = expected.facts as JournalFacts;
  const { tree = [] } = expected;
  const finish = async (
    option: string,
    change: (zk: ZooKeeper) => Promise<unknown>,
    skipped?: string,
  ) => {
    const copy = workFolder();
    cpSync(folder, copy, { recursive: true });
    const { server, zk } = await serve(t, copy);
    const path = movePlan(join(copy, 'journal'), '/parts', address, server.connectString);
    await change(zk);
    const options = `--journal journal --server ${server.connectString} --apply`;
    const run = runIn(copy, meerkatCommand, `undo subtree /parts ${option} ${options}`);
    if (skipped === undefined) await run;
    else await assert.rejects(run, new RegExp(`exit code 1.*skipped: ${skipped} has changed`, 's'));
    assert.ok(!existsSync(path), 'the journal was not used');
    assert.doesNotMatch((await zk.getChildren('/zookeeper')).join(), /meerkat-progress/);
    return contentOf(await readTree(zk, '/parts'));
  };

  // Only the sentinel shows that the run has created this znode, and so must not create it again.
  assert.deepEqual(
    await finish('--resume', (zk) => zk.delete(unanswered)),
    contentOf(tree.filter(({ path }) => path !== unanswered)),
  );
  // Only `zxids` shows that another client has written the same value, so this znode must stay.
  const kept = tree.filter(({ path }) => path === answered);
  assert.deepEqual(
    await finish('--roll-back', (zk) => zk.setData(answered, kept[0]?.data ?? null), answered),
    contentOf(damaged.toSpliced(1, 0, ...kept)),
  );
}

async function clone(t: TestContext, folder: string, { tree, facts }: Expected): Promise<void> {
  assert.ok(isRestoredEpoch(new NodeDisk(), join(folder, 'data/version-2'), facts as number));
  const { server, zk } = await serve(t, folder);
  assert.deepEqual(await readTree(zk, '/app'), tree);
  await runIn(folder, meerkatCommand, 'backup now zoo.cfg --store store');
  await zk.close();
  await server.stop();
  await assert.rejects(
    runIn(folder, meerkatCommand, 'restore zoo.cfg --source store --at latest'),
    /this member is a clone/,
  );
}

async function fork(t: TestContext, folder: string, expected: Expected): Promise<void> {
  await assertOutputs(folder, expected);
  const marksOf = (id: number): unknown =>
    readHistoryRecord(new NodeDisk(), join(folder, `${id}/logs/version-2`))?.marks;
  const marks = marksOf(1);
  assert.notDeepEqual(marksOf(3), marks);
  await assertMembersServe(t, folder, [1, 2, 3], expected);
  assert.deepEqual([1, 2, 3].map(marksOf), [marks, marks, marks]);
}

/**
 * Without its decision, the first member would wait, because no other voter has data. Up to 0.8.0,
 * the file `accept-loss` is empty, and needs no third voter.
 */
async function decisions(t: TestContext, folder: string, expected: Expected): Promise<void> {
  const text = readText(folder, '1/data/accept-loss');
  const { format: _, ...shown } = JSON.parse(text || '{}') as { format?: number };
  assert.deepEqual(readAcceptance(new NodeDisk(), join(folder, '1/data')), text ? shown : 'any');
  if (text) rmSync(join(folder, '3/data/version-2'), { recursive: true });
  await assertMembersServe(t, folder, text ? [1, 2, 3] : [1, 2], expected);
  assert.ok(existsSync(join(folder, '2/data/version-2.replaced-1')));
}

/** Without the decision, the first member would wait: the only other voter has no data. */
async function automaticDecision(
  t: TestContext,
  folder: string,
  expected: Expected,
): Promise<void> {
  const data = join(folder, '1/data');
  assert.equal(readAcceptance(new NodeDisk(), data), 'automatic');
  await assertMembersServe(t, folder, [1, 2], expected);
  await until('the decision is taken', () => !existsSync(join(data, 'accept-loss')));
}

async function assertMembersServe(
  t: TestContext,
  folder: string,
  ids: readonly number[],
  { tree }: Expected,
): Promise<void> {
  await Promise.all(ids.map((id) => startIn(t, join(folder, `${id}`))));
  for (const id of ids) {
    const port = /^clientPort=(\d+)/m.exec(readText(folder, `${id}/zoo.cfg`))?.[1];
    const zk = await connect(`127.0.0.1:${port}`, clientOptions);
    await closing(zk, async () => assert.deepEqual(await readTree(zk), tree));
  }
}

async function adoption(t: TestContext, folder: string, { tree }: Expected): Promise<void> {
  // These are the files of a member, and the test reads them through a standalone server.
  writeFileSync(join(folder, 'data/accept-loss'), '');
  const { server, zk } = await serve(t, folder);
  assert.doesNotMatch(server.log, /gives up/);
  assert.deepEqual([...(await readTree(zk, '/first')), ...(await readTree(zk, '/second'))], tree);
  assert.equal(logFiles(join(folder, 'data/version-2.replaced-1')).length, 1);
}

async function setUp(_: TestContext, folder: string): Promise<void> {
  const cluster = join(folder, 'cluster');
  await assertAddsMember(folder, 'zk3.example');
  assert.match(readText(cluster, 'zk3/zoo.cfg'), /^server\.2=zk2\.example:.*:observer/m);

  // Only zoo.cfg.set-up shows that the value has changed in the folder, and not on the machine.
  const config = readText(cluster, 'zk1/zoo.cfg');
  writeFileSync(join(cluster, 'zk1/zoo.cfg'), config.replace('/mnt/backup', '/mnt/other'));
  const source = readMemberDirectory(join(cluster, 'zk1'));
  assert.ok(new Installation(join(folder, 'machine'), source).changedKeys.includes('backup.store'));
}

/**
 * Writes the files of a new member with the functions of `member add`, which itself needs a running
 * ensemble. They rewrite ensemble.json, and must keep all that it had.
 */
async function assertAddsMember(folder: string, address: string): Promise<void> {
  const manifest = readJson(folder, 'cluster/ensemble.json') as { members: unknown[] };
  const cluster = new InitFolder(join(folder, 'cluster'));
  const before = await cluster.readManifest();
  const [added] = newMembers(cluster, before, address, 'the host');
  assert.ok(added);
  const write = await memberWriter(cluster, before, 365);
  await setMembers(cluster, [...before.members, added]);
  await write(added, [...before.members, added]);
  const { members, ...settings } = readJson(folder, 'cluster/ensemble.json') as typeof manifest;
  assertHas({ ...settings, members: members.slice(0, -1) }, manifest);
}

async function adoptedFolder(_: TestContext, folder: string): Promise<void> {
  const lines =
    readText(folder, 'cluster/zk1/zoo.cfg').match(/^(server\.|.*superDigest).*/gm) ?? [];
  assert.equal(lines.length, 4);
  await assertAddsMember(folder, await addressWithPorts(4));
  for (const line of lines) assert.ok(readText(folder, 'cluster/zk4/zoo.cfg').includes(line), line);
}

async function record(
  t: TestContext,
  folder: string,
  { tree = [], facts }: Expected,
): Promise<void> {
  await Promise.all([1, 2, 3].map((id) => startIn(t, join(folder, `${id}`))));
  const properties = 'cluster/clients/admin/client.properties';
  const server = /^meerkat\.server=([^,]*)/m.exec(readText(folder, properties))?.[1] ?? '';
  const sessionOf = (user: string): ZooKeeper => {
    const zk = open(server, { tls: tlsOfUser(join(folder, 'cluster'), user) });
    t.after(() => zk.close());
    return zk;
  };
  const [admin, orders] = [sessionOf('admin'), sessionOf('orders')];
  for (const root of ['/orders', '/zookeeper/rules', '/zookeeper/restart-permit']) {
    assert.deepEqual(
      await readTree(admin, root),
      tree.filter(({ path }) => path.startsWith(root)),
    );
  }
  await admin.create('/open');
  await orders.create('/orders/own');
  await assert.rejects(orders.setData('/open', ''), NoAuthError);
  await assert.rejects(sessionOf('billing').setData('/open', ''), ConnectionLossError);

  // Both commands fail until the members have heard of each other.
  const answerTo = (line: string): Promise<unknown> =>
    until(`${line} succeeds`, () =>
      runIn(folder, meerkatCommand, `${line} --json --client-configuration ${properties}`).then(
        (text) => JSON.parse(text) as object,
        () => false,
      ),
    );
  assertHas(await answerTo('rules'), facts);
  assertHas(await answerTo('member take-permit 1'), { id: '1', stop: { safe: true } });

  // Only the record can give these to the older copy.
  const { users, subtrees, former } = readJson(folder, 'cluster/ensemble.json') as Record<
    string,
    unknown
  >;
  const output = await runIn(folder, meerkatCommand, 'folder update --folder older');
  assertHas(readJson(folder, 'older/ensemble.json'), { users, subtrees, former });
  assert.match(readText(folder, 'older/zk1/zoo.cfg'), /^snapCount=5000$/m);
  assert.match(output, /ssl\.trustStore\.password/);
  const { format: _, ...revision } = readJson(folder, '1/zoo.cfg.revision') as { format: number };
  assertHas(readRevision(join(folder, '1')), revision);
}

async function restoreClaim(_: TestContext, folder: string, { facts }: Expected): Promise<void> {
  const line = await (await openRepository(join(folder, 'store'))).currentLine();
  assert.ok(line);
  assert.equal(await RestoredLine.claim(line, 3), facts);
}

async function supervisedStore(t: TestContext, folder: string, expected: Expected): Promise<void> {
  const facts = expected.facts as Record<'writers' | 'answer' | 'calls' | 'restore', unknown>;
  const store = join(folder, 'store');
  const repository = await openRepository(store);
  const { objects } = repository;
  // Without `pruning.json`, a server that has `backup.keep` would rule the default period out.
  assert.equal(await allowsDefaultPrune(repository, null, Date.now()), true);
  const writers = await listWriters(objects);
  assertHas(writers, facts.writers);
  assert.deepEqual(await openCalls(objects.store), facts.calls);
  assertHas((await RestoredLine.newest(repository))?.facts, facts.restore);

  // A new call gets the stored answer.
  const before = filesIn(store);
  const answer = before.find((key) => key.endsWith('.answer.json')) ?? '';
  const copyAnswer = async (): Promise<void> => {
    const call = (await openCalls(objects.store)).find((key) => !before.includes(key)) ?? '';
    cpSync(join(store, answer), join(store, call.replace(/json$/, 'answer.json')));
  };
  assertHas(await callArchivers(objects, writers, copyAnswer), facts.answer);

  await runIn(folder, meerkatCommand, 'backup get restored/data --store store --at latest');
  const { zk } = await serve(t, join(folder, 'restored'));
  assert.deepEqual(contentOf(await readTree(zk, '/app')), contentOf(expected.tree));
}

async function serviceAccount(_: TestContext, folder: string, { facts }: Expected): Promise<void> {
  assert.deepEqual(readAccount(join(folder, accountName)), facts);
}

async function drills(_: TestContext, folder: string, { facts }: Expected): Promise<void> {
  const { objects } = await openRepository(join(folder, 'store'));
  assertHas(await new DrillJournal(objects).lastOf(1), facts);
  await runIn(folder, meerkatCommand, 'backup drill --store store');
  assert.equal(drillEntries(join(folder, 'store')).length, 2);
}

async function keeperWrites(t: TestContext, folder: string, expected: Expected): Promise<void> {
  await assertOutputs(folder, expected);
  const { zk } = await serve(t, folder);
  assert.deepEqual(await readTree(zk), expected.tree);
}

/** The same requests append the same lines, apart from the time, the session and the account. */
async function audit(t: TestContext, folder: string): Promise<void> {
  const stored = readText(folder, 'audit.json');
  const { server, zk } = await serve(t, folder, auditConfig);
  await writeAudited(zk);
  await server.stop();
  const linesOf = (text: string): unknown[] =>
    (text.match(/.+/g) ?? []).map((json) => {
      const { time, session, user, ...line } = JSON.parse(json) as Record<string, unknown>;
      return { ...line, time: typeof time, session: typeof session, user: session && user };
    });
  assertHas(linesOf(readText(folder, 'audit.json')), linesOf(stored + stored));
}

/** Starts a standalone server on the folder `data`, and connects as the superuser. */
async function serve(
  t: TestContext,
  directory: string,
  config: Config = {},
): Promise<{ server: ServerProcess; zk: ZooKeeper }> {
  const options = { directory, config: { ...serverConfig, ...config } };
  const server = await ServerProcess.start({ ...options, target: 'meerkat' });
  const zk = open(server.connectString, clientOptions);
  t.after(() => zk.close());
  t.after(() => server.kill());
  return { server, zk };
}

/** Starts a member with the stored zoo.cfg of its folder. */
async function startIn(t: TestContext, folder: string): Promise<void> {
  const program = new RunningProgram(['server', 'zoo.cfg'], folder);
  t.after(() => program.close('SIGKILL'));
  await program.printed(/serves clients/);
}

async function closing(zk: ZooKeeper, use: () => Promise<unknown>): Promise<void> {
  try {
    await use();
  } finally {
    await zk.close();
  }
}

async function assertOutputs(folder: string, { outputs }: Expected): Promise<void> {
  assert.ok(outputs);
  for (const [line, expected] of Object.entries(outputs)) {
    // The archives up to 0.6.0 have `history blame` and `history show` without their first word.
    const command = line.replace(/^(blame|show) /, 'history $&');
    assertHas(await outputOf(folder, meerkatCommand, command), expected);
  }
}

/** Like `deepEqual`, but objects may have gained fields. */
function assertHas(actual: unknown, expected: unknown): void {
  const known = (value: unknown, model: unknown): unknown => {
    if (typeof value !== 'object' || typeof model !== 'object' || !value || !model) return value;
    const at = (key: string | number): unknown =>
      known(Reflect.get(value, key), Reflect.get(model, key));
    if (Array.isArray(value)) return value.map((_, index) => at(index));
    return Object.fromEntries(Object.keys(model).map((key) => [key, at(key)]));
  };
  assert.deepEqual(known(actual, expected), expected);
}

/** Leaves out the Stat, for znodes that were written again. */
function contentOf(tree: readonly Znode[] = []): unknown[] {
  return tree.map(({ path, data, acl }) => ({ path, data, acl }));
}

function readText(...path: readonly string[]): string {
  return readFileSync(join(...path), 'utf8');
}

function readJson(...path: readonly string[]): unknown {
  return JSON.parse(readText(...path));
}
