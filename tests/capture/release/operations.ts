/** Writes the files of backups, history, audits, exports, plans and restores. */

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createConnection, createServer } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import type * as Archive from '@meerkat/archive';
import { keeperOperations as keeper, operations } from '@meerkat/simulator';
import type * as Stores from '#packages/cli/src/past/open-repository.ts';
import type * as Plans from '#packages/cli/src/past/subtree/plan-folder.ts';
import { adminKeys } from '../../support/admin/admin-servers.ts';
import { backupKeys, untilStored } from '../../support/archive/supervised-backup.ts';
import { freePort } from '../../support/ports.ts';
import { RunningProgram } from '../../support/running-program.ts';
import {
  auditConfig,
  type Expected,
  readTree,
  runIn,
  superuser,
  workFolder,
  writeAudited,
} from '../../support/stored-data.ts';
import { until } from '../../support/until.ts';
import { WireClient } from '../../support/wire-client.ts';
import { keepOnly, outputsOf, type Release, writeAllKinds, writeChanges } from './release.ts';

/**
 * A store with a full backup and segments, and the archiver's files of a member. The last
 * transactions are only in its spool.
 */
export async function backup(
  release: Release,
  folder: string,
  isEncrypted: boolean,
): Promise<Expected> {
  if (isEncrypted) {
    writeFileSync(join(folder, 'backup.key'), randomBytes(32).toString('hex'), { mode: 0o600 });
  }
  const server = await release.start(folder);
  const first = await release.connect(server);
  await writeAllKinds(first, '/snapshot');
  await first.close({ keepSession: true });
  await server.stop();
  await server.restart();
  await runIn(folder, release.command, 'backup init zoo.cfg --store store');
  const run = 'backup run zoo.cfg --json --interval 100ms'.split(' ');
  const archiver = new RunningProgram(run, folder, release.command);
  const zk = await release.connect(server);
  for (const root of ['/first', '/second']) {
    await writeChanges(zk, root);
    const zxid = (await server.zxid()).toString(16);
    await archiver.printed(new RegExp(`"storedZxid":"0x${zxid}"`));
  }
  renameSync(join(folder, 'store'), join(folder, 'down'));
  await archiver.printed(/"spooling"/);
  await zk.create('/spooled', 'while the store was down');
  await archiver.printed(/"spoolBytes":[1-9]/);
  await archiver.close('SIGKILL');
  renameSync(join(folder, 'down'), join(folder, 'store'));
  const [tree, zxid] = [await readTree(zk), await server.zxid()];
  await zk.close({ keepSession: true });
  await server.kill();
  keepOnly(server.dataDirectory, 'backup.id', 'backup.status', 'backup-spool');
  const outputs = await outputsOf(release, folder, [
    'backup list --store store',
    'history -r /second --source store',
    'history show /snapshot/ttl --at latest --source store',
  ]);
  return { tree, zxid, outputs };
}

/** A data directory with authors, the index of a closed log, and `sessions.log`. */
export async function history(release: Release, folder: string): Promise<Expected> {
  const port = await freePort();
  const server = await release.start(folder, adminKeys(port));
  for (const root of ['/indexed', '/newest']) {
    const zk = await release.connect(server);
    await writeChanges(zk, root);
    await zk.close();
    await server.stop();
    if (root === '/indexed') await server.restart();
  }
  const outputs = await outputsOf(release, folder, [
    'history -r / --source data',
    'history blame /indexed --source data',
  ]);
  // Without the authors, the server takes the addresses from sessions.log.
  const [authors, aside] = [join(folder, 'data/history'), join(folder, 'history')];
  renameSync(authors, aside);
  await server.restart();
  const response = await fetch(`http://127.0.0.1:${port}/api/v1/changes?path=/newest`);
  const { changes } = (await response.json()) as { changes: unknown };
  assert.match(JSON.stringify(changes), /"address":"127.0.0.1"/);
  await server.stop();
  keepOnly(server.dataDirectory, 'version-2', 'sessions.log');
  renameSync(aside, authors);
  keepOnly(folder, 'data');
  return { outputs, facts: changes };
}

/** Leaves only `store` in the folder, with one backup. */
async function writeStore(release: Release, folder: string): Promise<void> {
  const server = await release.start(folder);
  const zk = await release.connect(server);
  await writeChanges(zk, '/app');
  await zk.close();
  await runIn(folder, release.command, 'backup now zoo.cfg --store store');
  await server.stop();
  keepOnly(folder, 'store');
}

/** A store in which the `set-up --restore` of member 2 has offered to begin the restore. */
export async function restoreClaim(release: Release, folder: string): Promise<Expected> {
  await writeStore(release, folder);
  const { RestoredLine } = (await release.load('archive/src/index.ts')) as typeof Archive;
  const stores = (await release.load('cli/src/past/open-repository.ts')) as typeof Stores;
  const line = await (await stores.openRepository(join(folder, 'store'))).currentLine();
  assert.ok(line);
  return { facts: await RestoredLine.claim(line, 2) };
}

/**
 * The store of a server with `backup.store`, with `pruning.json` and `writers/`. Its archiver has
 * answered one call in `calls/`. The other call is that of a restore after the server's end, which
 * has begun the last timeline.
 */
export async function supervisedStore(release: Release, folder: string): Promise<Expected> {
  const store = join(folder, 'store');
  mkdirSync(store);
  const server = await release.start(folder, backupKeys(store));
  const zk = await release.connect(server);
  await writeChanges(zk, '/app');
  const tree = await readTree(zk, '/app');
  await zk.close();
  await untilStored(server, await server.zxid());
  await until('the server decides on pruning', () => existsSync(join(store, 'pruning.json')));

  const archive = (await release.load('archive/src/index.ts')) as typeof Archive;
  const stores = (await release.load('cli/src/past/open-repository.ts')) as typeof Stores;
  const repository = await stores.openRepository(store);
  const { objects } = repository;
  const writers = await archive.listWriters(objects);
  const answer = await archive.callArchivers(objects, writers, delay);
  assert.ok(answer);
  await server.stop();
  await runIn(folder, release.command, 'restore zoo.cfg --source store --at latest --apply');
  const calls = await archive.openCalls(objects.store);
  assert.equal(calls.length, 1);
  const restore = (await archive.RestoredLine.newest(repository))?.facts;
  assert.ok(restore?.lastZxid);
  keepOnly(folder, 'store');
  return { tree, facts: { writers, answer, calls, restore } };
}

/** A store with the result of a drill. */
export async function drills(release: Release, folder: string): Promise<Expected> {
  await writeStore(release, folder);
  await runIn(folder, release.command, 'backup drill --store store');
  const entry = readFileSync(join(folder, 'store/drills/0000000001.json'), 'utf8');
  return { facts: (JSON.parse(entry) as { last: unknown }).last };
}

/** A data directory whose log has the writes of ClickHouse Keeper. */
export async function keeperWrites(release: Release, folder: string): Promise<Expected> {
  const server = await release.start(folder, { keeperExtensions: 'true' });
  const client = await WireClient.open(server.port);
  await client.succeed(
    ...['/kept', '/tree', '/tree/leaf', '/gone'].map((path) => keeper.createIfNotExists(path)),
    operations.multi([
      keeper.checkNotExists('/new'),
      keeper.checkStat('/tree', { numChildren: 1 }),
      keeper.createIfNotExists('/kept'),
      keeper.createIfNotExists('/new'),
      keeper.tryRemove('/gone'),
    ]),
    keeper.removeRecursive('/tree'),
  );
  await client.close();
  const zk = await release.connect(server);
  const tree = await readTree(zk);
  await zk.close();
  await server.kill();
  keepOnly(folder, 'data');
  keepOnly(server.dataDirectory, 'version-2');
  return { tree, outputs: await outputsOf(release, folder, ['history -r / --source data']) };
}

/** An audit log in JSON, with the lines of `writeAudited`. */
export async function audit(release: Release, folder: string): Promise<Expected> {
  const server = await release.start(folder, auditConfig);
  await writeAudited(await release.connect(server));
  await server.stop();
  keepOnly(folder, 'audit.json');
  return {};
}

/** An export of the shell. */
export async function exportFile(release: Release, folder: string): Promise<Expected> {
  const server = await release.start(workFolder());
  const zk = await release.connect(server);
  await writeChanges(zk, '/app');
  const line = `shell -server ${server.connectString} export /app app.jsonl`;
  await runIn(folder, release.command, line);
  const tree = await readTree(zk, '/app');
  await zk.close();
  await server.stop();
  return { tree };
}

/**
 * A data directory with the shown plan of an `undo` in `shown`, and the journal of an interrupted
 * `undo subtree` in `interrupted`. The expected tree is the one before both mishaps.
 */
export async function plans(release: Release, folder: string): Promise<Expected> {
  const server = await release.start(folder);
  const zk = await release.connect(server);
  await writeChanges(zk, '/app');
  await zk.create('/parts');
  for (let i = 0; i < 6; i++) await zk.create(`/parts/${i}`, `${i}`.repeat(300));
  const [tree, before] = [await readTree(zk), await server.zxid()];
  await zk.setData('/app', 'wrong');
  const zxid = await server.zxid();
  const undo = `undo 0x${zxid.toString(16)} --source data --journal shown`;
  await runIn(folder, release.command, `${undo} --server ${server.connectString}`);

  await zk.deleteTree('/parts');
  const port = await freePort();
  const files = await planFolderOf(release, join(folder, 'interrupted'), `${server.host}:${port}`);
  const proxy = createServer((socket) => {
    pipeline(socket, createConnection(server.port, server.host), socket, () => {});
    socket.on('data', () => {
      if ((files.readJournal()?.progress.written ?? 0) > 0) restore.signal('SIGKILL');
    });
  });
  proxy.listen(port, server.host);
  const line = `undo subtree /parts --at 0x${before.toString(16)} --source data --journal interrupted --server ${server.host}:${port} --max-buffer 1024 --apply`;
  const restore = new RunningProgram(line.split(' '), folder, release.command, {
    MEERKAT_AUTH: `digest ${superuser}`,
  });
  await until('the restore ends', () => restore.ending !== null);
  assert.equal(restore.ending, 'SIGKILL', restore.output);
  proxy.close();
  assert.ok((await zk.getChildren('/parts')).length < 6);
  await zk.close();
  await server.stop();
  keepOnly(folder, 'data', 'shown', 'interrupted');
  keepOnly(server.dataDirectory, 'version-2');
  keepOnly(files.path, 'plan', 'progress');
  return {
    tree,
    zxid,
    facts: { shown: server.connectString, interrupted: `${server.host}:${port}` },
  };
}

/**
 * A data directory, and the journal of an `undo subtree` that was killed while it waited for the
 * reply to a written part. The plan narrows the ACL of `/parts/secret`, creates the deleted znodes,
 * and then writes the secret. The expected tree is the one before these mishaps.
 */
export async function journal(release: Release, folder: string): Promise<Expected> {
  const server = await release.start(folder);
  const zk = await release.connect(server);
  const names = Array.from({ length: 8 }, (_, index) => `/parts/${index}`);
  await zk.create('/parts');
  for (const path of names) await zk.create(path, path.repeat(40));
  await zk.create('/parts/secret', 'private', { acl: [{ scheme: 'auth', id: '', perms: 31 }] });
  const [tree, before] = [await readTree(zk, '/parts'), await server.zxid()];
  for (const path of names) await zk.delete(path);
  await zk.setData('/parts/secret', 'public');
  await zk.setAcl('/parts/secret', [{ scheme: 'world', id: 'anyone', perms: 31 }]);
  const damaged = await readTree(zk, '/parts');

  const port = await freePort();
  const address = `${server.host}:${port}`;
  const files = await planFolderOf(release, join(folder, 'journal'), address);
  const proxy = createServer((socket) => {
    const upstream = createConnection(server.port, server.host);
    pipeline(socket, upstream, () => {});
    upstream.on('data', (reply: Buffer) => {
      // The answered parts are the ACL, and the first multi.
      const progress = files.readJournal()?.progress;
      if (sentinelOf(progress) !== undefined && progress.zxids?.length === 2)
        undo.signal('SIGKILL');
      else socket.write(reply);
    });
  });
  proxy.listen(port, server.host);
  const line = `undo subtree /parts --at 0x${before.toString(16)} --acl --source data --journal journal --server ${address} --max-buffer 1024 --apply`;
  const undo = new RunningProgram(line.split(' '), folder, release.command, {
    MEERKAT_AUTH: `digest ${superuser}`,
  });
  await undo.exitCode;
  assert.equal(undo.ending, 'SIGKILL', undo.output);
  proxy.close();

  const { plan, progress } = files.readJournal() ?? assert.fail('the run has left no journal');
  const { version } = (await zk.getData(progress.place?.path ?? '')).stat;
  assert.equal(version - 1, sentinelOf(progress)?.version, 'the last part is written');
  const [answered, unanswered] = [progress.written - 1, progress.written].map((position) => {
    assert.equal(plan.edits[position]?.type, 'create');
    return plan.edits[position].path;
  });
  await zk.close();
  await server.stop();
  keepOnly(folder, 'data', 'journal');
  keepOnly(server.dataDirectory, 'version-2');
  keepOnly(files.path, 'plan', 'progress');
  return { tree, facts: { address, answered, unanswered, damaged } };
}

/** Returns the files that `undo subtree /parts` keeps with these `--journal` and `--server`. */
async function planFolderOf(
  release: Release,
  parent: string,
  server: string,
): Promise<Plans.PlanFolder> {
  const plans = (await release.load('cli/src/past/subtree/plan-folder.ts')) as typeof Plans;
  return new plans.PlanFolder({ journal: parent, server }, '/parts');
}

/** The result of `restore --clone`, with the files `cloned` and `restored`. */
export async function clone(release: Release, folder: string): Promise<Expected> {
  const source = await release.start(workFolder());
  const writer = await release.connect(source);
  await writeChanges(writer, '/app');
  const tree = await readTree(writer, '/app');
  await writer.close();
  await source.stop();
  writeFileSync(join(folder, 'zoo.cfg'), `dataDir=data\nclientPort=${await freePort()}\n`);
  const line = `restore zoo.cfg --source ${source.dataDirectory} --at latest --clone --apply`;
  await runIn(folder, release.command, line);
  keepOnly(folder, 'data');
  keepOnly(join(folder, 'data'), 'version-2', 'cloned');
  return { tree, facts: Number(readFileSync(join(folder, 'data/version-2/restored'), 'utf8')) };
}

/** Releases up to 0.8.0 call the sentinel of a journal `witness`. */
function sentinelOf(progress) {
  return progress?.sentinel ?? progress?.witness;
}
