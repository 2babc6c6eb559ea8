/** The chain of the logs: it shows each loss, and no other program or crash makes it show one. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  chainFile,
  filesToPurge,
  LogFileReader,
  listLogs,
  listSnapshots,
  lossMarkerPath,
  readChainFile,
} from '@meerkat/engine';
import { utf8 } from '@meerkat/protocol';
import { leaveNoChain, recordOf } from '../ensemble/data-files.ts';
import { ScriptedCluster, type ScriptedClusterOptions } from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { create } from '../model/operations.ts';
import { autocreate, has } from '../testing/wrong-disks.ts';

/** A standalone server with a snapshot that has `/a`, and two logs with `/b` and `/c`. */
function running(options: ScriptedClusterOptions = {}): [ScriptedCluster, EnsembleMember] {
  const cluster = new ScriptedCluster({ voters: 1, config: autocreate, ...options }).start();
  const member = cluster.member(1);
  put(cluster, '/a');
  member.replica?.beginSnapshot();
  cluster.advance(100);
  put(cluster, '/b');
  member.replica?.log?.requestRoll();
  put(cluster, '/c');
  return [cluster, member];
}

function put(cluster: ScriptedCluster, path: string): void {
  assert.equal(cluster.open(cluster.member(1)).call(...create(path)).err, 0);
  cluster.advance(100);
}

function stop(cluster: ScriptedCluster, member: EnsembleMember): void {
  cluster.world.catchCrash(() => member.stop(() => {}));
  cluster.until(() => !member.isUp);
}

function logs({ disk, logDirectory }: EnsembleMember): string[] {
  return listLogs(disk, logDirectory).map(({ path }) => path);
}

function newestLog(member: EnsembleMember): string {
  return logs(member).at(-1) ?? assert.fail();
}

function refusalOf(cluster: ScriptedCluster, member: EnsembleMember): string {
  cluster.takeNotices();
  cluster.markDamaged(member);
  assert.equal(member.start(), false);
  cluster.advance(1);
  member.crash('kill');
  return cluster.notices.join('\n');
}

function assertServes(cluster: ScriptedCluster, ...paths: string[]): void {
  cluster.takeNotices();
  cluster.start();
  assert.doesNotMatch(cluster.notices.join('\n'), /not trusted|cannot start/);
  for (const member of cluster.members)
    for (const path of paths) assert.ok(has(cluster, member, path), `${path} on ${member.id}`);
}

function setLogDirectory(member: EnsembleMember, dataLogDir: string): void {
  member.config = { ...member.config, dataLogDir };
  member.disk.makeDirectory(`${dataLogDir}/version-2`);
}

/** Moves or copies the files of one `version-2` whose names match. */
function transfer(
  { disk }: EnsembleMember,
  how: 'move' | 'copy',
  from: string,
  to: string,
  names = /./,
): void {
  for (const name of disk.list(`${from}/version-2`).filter((each) => names.test(each))) {
    disk.place(`${to}/version-2/${name}`, disk.contentOf(`${from}/version-2/${name}`));
    if (how === 'move') disk.remove(`${from}/version-2/${name}`);
  }
}

const ends: Record<string, (cluster: ScriptedCluster, member: EnsembleMember) => void> = {
  'a stop': stop,
  'a power failure': (_cluster, member) => member.crash('power'),
};

for (const [endName, end] of Object.entries(ends)) {
  for (const separateLogs of [false, true]) {
    const where = separateLogs ? 'dataLogDir' : 'dataDir';
    for (const how of ['deleted', 'emptied']) {
      test(`after ${endName}, a server refuses to start with its newest log ${how} in ${where}`, () => {
        const [cluster, member] = running({ separateLogs });
        end(cluster, member);
        const path = newestLog(member);
        const content = member.disk.contentOf(path);
        if (how === 'deleted') member.disk.remove(path);
        else member.disk.truncate(path, 0);
        for (let start = 0; start < 2; start++)
          assert.match(refusalOf(cluster, member), /The log log\.5 is missing or empty.*logs back/);
        member.disk.place(path, content);
        assertServes(cluster, '/c');
      });
    }
  }

  for (const dataLogDir of ['the default', '/misspelt']) {
    test(`after ${endName}, a server names its former dataLogDir when that becomes ${dataLogDir}`, () => {
      const [cluster, member] = running({ separateLogs: true });
      end(cluster, member);
      const { config } = member;
      setLogDirectory(member, dataLogDir === '/misspelt' ? dataLogDir : config.dataDir);
      const message = refusalOf(cluster, member);
      assert.ok(message.includes(`last written to dataLogDir=${config.dataLogDir},`), message);
      member.config = config;
      assertServes(cluster, '/c');
    });
  }

  for (const names of [/./, /^log\./]) {
    test(`after ${endName}, the files ${names} move to another dataLogDir, into dataDir, and out again`, () => {
      const [cluster, member] = running({ separateLogs: true });
      const { dataDir, dataLogDir } = member.config;
      for (const [at, to] of ['/other', dataDir, dataLogDir].entries()) {
        end(cluster, member);
        const from = member.config.dataLogDir;
        setLogDirectory(member, to);
        transfer(member, 'move', from, to, from === dataDir ? /^log\./ : names);
        assertServes(cluster, '/c');
        put(cluster, `/moved${at}`);
      }
      end(cluster, member);
      assertServes(cluster, '/moved0', '/moved1', '/moved2');
    });
  }

  test(`after ${endName}, a server refuses the dataLogDir from which its logs were once copied`, () => {
    const [cluster, member] = running({ separateLogs: true });
    end(cluster, member);
    const { dataLogDir } = member.config;
    setLogDirectory(member, '/new');
    transfer(member, 'copy', dataLogDir, '/new');
    cluster.start();
    put(cluster, '/d');
    end(cluster, member);
    setLogDirectory(member, dataLogDir);
    assert.match(refusalOf(cluster, member), /last written to dataLogDir=\/new,.*move all files/);
    transfer(member, 'move', '/new', dataLogDir);
    assertServes(cluster, '/d');
  });

  test(`after ${endName}, a server refuses a dataLogDir with old logs and no chain`, () => {
    const [cluster, member] = running({ separateLogs: true });
    const { config } = member;
    member.disk.makeDirectory('/old/version-2');
    transfer(member, 'copy', config.dataLogDir, '/old', /^log\./);
    member.replica?.log?.requestRoll();
    put(cluster, '/d');
    end(cluster, member);
    setLogDirectory(member, '/old');
    assert.ok(refusalOf(cluster, member).includes(`written to dataLogDir=${config.dataLogDir},`));
    member.config = config;
    assertServes(cluster, '/d');
  });

  test(`after ${endName}, a server misses the logs and the chain of its dataLogDir`, () => {
    const [cluster, member] = running({ separateLogs: true });
    end(cluster, member);
    for (const path of [...logs(member), `${member.logDirectory}/${chainFile}`])
      member.disk.remove(path);
    assert.match(refusalOf(cluster, member), /The directory of the logs is new/);
  });

  for (const voters of [1, 3]) {
    test(`after ${endName}, a snapshot shows 1 of ${voters} servers that its dataLogDir is an older copy`, () => {
      const [cluster, member] = running({ separateLogs: true, voters });
      const { disk, config, logDirectory } = member;
      disk.makeDirectory('/copy/version-2');
      transfer(member, 'copy', config.dataLogDir, '/copy');
      put(cluster, '/d');
      member.replica?.beginSnapshot();
      put(cluster, '/e');
      end(cluster, member);
      member.disk.removeDirectory(logDirectory);
      member.disk.makeDirectory(logDirectory);
      transfer(member, 'move', '/copy', config.dataLogDir);
      cluster.markDamaged(member);
      member.start();
      cluster.advance(1);
      assert.match(
        cluster.notices.join('\n'),
        /(cannot start|not trusted): The logs are an older copy/,
      );
    });
  }

  test(`after ${endName}, the logs that a snapshot has replaced may all be deleted`, () => {
    const [cluster, member] = running();
    member.replica?.beginSnapshot();
    cluster.advance(100);
    end(cluster, member);
    for (const path of logs(member)) member.disk.remove(path);
    assertServes(cluster, '/c');
  });

  test(`after ${endName}, a server without any log or snapshot begins empty only with initialize`, () => {
    const [cluster, member] = running();
    end(cluster, member);
    const { disk, snapshotDirectory, config } = member;
    for (const { path } of listSnapshots(disk, snapshotDirectory)) disk.remove(path);
    for (const path of logs(member)) disk.remove(path);
    assert.ok(refusalOf(cluster, member).includes(`file ${config.dataDir}/initialize`));
    disk.place(`${config.dataDir}/initialize`, new Uint8Array(0));
    cluster.giveUp(1, 6);
    cluster.start();
    assert.equal(member.lastProcessedZxid, 0);
  });
}

test('after a stop, a server refuses a newest log that has lost its last transaction', () => {
  const [cluster, member] = running();
  stop(cluster, member);
  const reader = new LogFileReader(member.disk, newestLog(member));
  assert.ok(reader.next() && reader.next());
  member.disk.truncate(newestLog(member), reader.offset);
  assert.match(
    refusalOf(cluster, member),
    /log\.5 is cut short: the files end at 0x5, but have reached 0x6/,
  );
});

test('after a crash, a snapshot does not stand for a deleted log that may have had more', () => {
  const [cluster, member] = running();
  const client = cluster.open(member);
  member.replica?.log?.requestRoll();
  client.call(...create('/d'));
  // As a snapshot of ZooKeeper may, this one ends within a log that goes on.
  const log = member.replica?.log ?? assert.fail();
  log.requestRoll = () => {};
  member.replica?.beginSnapshot();
  cluster.advance(100);
  client.call(...create('/e'));
  member.crash('power');
  member.disk.remove(newestLog(member));
  assert.match(
    refusalOf(cluster, member),
    /log\.8 is missing or empty: it may have had .* after 0x8/,
  );
});

test('accept-loss lets a server start once without its newest log, and the chain goes on', () => {
  const [cluster, member] = running();
  member.crash('power');
  cluster.markDamaged(member);
  cluster.giveUp(5, 6);
  member.disk.remove(newestLog(member));
  member.disk.place(lossMarkerPath(member.config.dataDir, 'accept'), new Uint8Array(0));
  assertServes(cluster, '/b');
  put(cluster, '/d');
  member.crash('power');
  assertServes(cluster, '/b', '/d');
  put(cluster, '/e');
  member.crash('power');
  member.disk.remove(newestLog(member));
  assert.match(refusalOf(cluster, member), /is missing or empty/);
});

test('members that have all lost their newest log in a crash elect no leader', () => {
  const [cluster] = running({ voters: 3 });
  for (const member of cluster.members) member.replica?.log?.requestRoll();
  put(cluster, '/d');
  for (const member of cluster.members) member.crash('power');
  cluster.markDamaged(...cluster.members);
  for (const member of cluster.members) member.disk.remove(newestLog(member));
  for (const member of cluster.members) member.start();
  cluster.advanceTicks(10);
  assert.ok(cluster.members.every(({ isServing }) => !isServing));
  assert.equal(cluster.notices.filter((line) => /not trusted.*is missing/.test(line)).length, 3);
});

/** Leaves a member whose chain lacks the first log of a new epoch, and returns its log before. */
function crashedBeforeChain(hasLaterWrite: boolean): [ScriptedCluster, EnsembleMember, string] {
  const cluster = new ScriptedCluster({ config: autocreate }).start();
  const member = cluster.member(1);
  put(cluster, '/a');
  member.replica?.beginSnapshot();
  cluster.advance(100);
  if (hasLaterWrite) put(cluster, '/b');
  cluster.crash(cluster.members, 'kill');
  const oldLog = newestLog(member);
  cluster.start();
  const path = `${member.logDirectory}/${chainFile}`;
  const chain = member.disk.contentOf(path);
  put(cluster, '/c');
  cluster.crash([member], 'kill');
  member.disk.place(path, chain);
  return [cluster, member, oldLog];
}

const damages: Record<string, (content: Uint8Array) => Uint8Array> = {
  emptied: () => new Uint8Array(),
  'cut within a record': (content) => content.slice(0, 40),
  'with a wrong checksum': (content) => content.map((byte, at) => (at === 40 ? ~byte : byte)),
  'with a wrong header': (content) => content.with(0, 0),
};

for (const [how, damage] of Object.entries(damages)) {
  test(`a replaced log ${how} is harmless after a crash before the chain names a new log`, () => {
    const [cluster, member, oldLog] = crashedBeforeChain(false);
    member.disk.place(oldLog, damage(member.disk.contentOf(oldLog)));
    assertServes(cluster, '/a', '/c');
  });

  test(`a needed log ${how} is noticed after a crash before the chain names a new log`, () => {
    const [cluster, member, oldLog] = crashedBeforeChain(true);
    member.disk.place(oldLog, damage(member.disk.contentOf(oldLog)));
    cluster.markDamaged(member);
    cluster.takeNotices();
    cluster.start();
    assert.match(cluster.notices.join('\n'), /not trusted/);
    assert.ok(has(cluster, member, '/b'));
  });
}

test('no write is answered before the chain names its log durably', () => {
  const [cluster, member] = running({ diskLatencyMs: 3 });
  const client = cluster.open(member);
  member.replica?.log?.requestRoll();
  const { zxid } = client.call(...create('/d'));
  const readSmallFile = (path: string): Uint8Array | null =>
    member.disk.durableContent(path) ?? null;
  const { chain } = readChainFile({ readSmallFile }, member.logDirectory) ?? assert.fail();
  assert.deepEqual(
    chain?.logs.slice(-2).map((log) => [log.firstZxid, log.lastZxid]),
    [
      [5, zxid - 1],
      [zxid, zxid],
    ],
  );
});

for (const forceSync of [true, false]) {
  test(`a power failure at any step of a new log and a stop is no loss, with forceSync=${forceSync}`, () => {
    for (let operations = 1; operations <= 20; operations++) {
      const [cluster, member] = running({ separateLogs: true, seed: operations });
      stop(cluster, member);
      member.config = { ...member.config, txnLog: { ...member.config.txnLog, forceSync } };
      const client = cluster.start().open(member);
      cluster.markDamaged(member);
      cluster.giveUp(7, 8);
      member.crashAfter(operations, 'power');
      member.replica?.log?.requestRoll();
      client.send(...create('/d'));
      cluster.advance(100);
      if (member.isUp) stop(cluster, member);
      member.crashAfter(0, 'power');
      assertServes(cluster, '/c');
    }
  });
}

for (const [name, text] of Object.entries({
  deleted: null,
  emptied: '',
  damaged: 'format 1\nmoves 0 0\n',
})) {
  const spoil = ({ disk, logDirectory }: EnsembleMember): void => {
    const path = `${logDirectory}/${chainFile}`;
    if (text === null) disk.remove(path);
    else disk.place(path, utf8(text));
  };

  for (const separateLogs of [false, true]) {
    test(`a chain that is ${name} hides no lost log in ${separateLogs ? 'dataLogDir' : 'dataDir'}`, () => {
      const [cluster, member] = running({ separateLogs });
      stop(cluster, member);
      member.disk.remove(newestLog(member));
      spoil(member);
      assert.match(refusalOf(cluster, member), /The file chain is missing or damaged/);
    });
  }

  test(`a member whose chain is ${name} takes the data of its leader`, () => {
    const [cluster, member] = running({ voters: 3 });
    member.crash('power');
    cluster.markDamaged(member);
    spoil(member);
    cluster.start();
    assert.match(cluster.notices.join('\n'), /not trusted: The file chain is missing/);
    for (const each of cluster.members) each.crash('power');
    assertServes(cluster, '/c');
  });

  test(`a chain that is ${name} is written again from the files after accept-loss`, () => {
    const [cluster, member] = running();
    member.crash('power');
    spoil(member);
    member.disk.place(lossMarkerPath(member.config.dataDir, 'accept'), new Uint8Array(0));
    assertServes(cluster, '/c');
    assert.deepEqual(readChainFile(member.disk, member.logDirectory)?.chain?.logs.slice(0, 2), [
      { firstZxid: 3, lastZxid: 4 },
      { firstZxid: 5, lastZxid: 6 },
    ]);
  });
}

test('the files of an earlier release get a chain, also after a start on a full disk', () => {
  for (const refused of [/(chain|historyId)$/, /historyId$/]) {
    const [cluster, member] = running();
    member.crash('power');
    leaveNoChain(member);
    member.diskFault = ({ kind, path }) =>
      kind === 'replace' && refused.test(path) ? 'ENOSPC' : null;
    assert.ok(member.start());
    assert.equal(recordOf(member)?.hasChain, false);
    member.crash('power');
    member.diskFault = () => null;
    assertServes(cluster, '/c');
    assert.equal(recordOf(member)?.hasChain, true);
  }
});

test('a chain is no reason to refuse files that another program has continued and purged', () => {
  const [cluster, member] = running();
  member.crash('power');
  const path = `${member.logDirectory}/${chainFile}`;
  const stale = member.disk.contentOf(path);
  cluster.start();
  for (let round = 0; round < 5; round++) {
    member.replica?.beginSnapshot();
    put(cluster, `/later${round}`);
  }
  member.crash('power');
  const { disk, snapshotDirectory, logDirectory } = member;
  for (const file of filesToPurge(disk, snapshotDirectory, logDirectory, 3)) disk.remove(file);
  assert.ok(!logs(member).some((log) => log.endsWith('log.5')));
  disk.place(path, stale);
  assertServes(cluster, '/c', '/later4');
});

test('a server starts on a full disk after a crash, although it cannot write its chain', () => {
  const [cluster, member] = running();
  member.crash('power');
  member.diskFault = ({ kind, path }) =>
    kind === 'replace' && path.endsWith(chainFile) ? 'ENOSPC' : null;
  assert.ok(member.start());
  member.diskFault = () => null;
  put(cluster, '/d');
  member.crash('power');
  assertServes(cluster, '/c', '/d');
});

test('new logs do not wait for a dataDir that cannot be written', () => {
  const [cluster, member] = running({ separateLogs: true });
  member.diskFault = ({ path }) => (path.startsWith(member.snapshotDirectory) ? 'EIO' : null);
  member.replica?.log?.requestRoll();
  put(cluster, '/d');
});

test('the chain keeps the logs after the newest snapshot, and a limited number before it', () => {
  const [cluster, member] = running();
  member.crash('kill');
  member.config = {
    ...member.config,
    limits: { ...member.config.limits, chainReplacedLogsMax: 4 },
  };
  cluster.start();
  const count = (): number =>
    readChainFile(member.disk, member.logDirectory)?.chain?.logs.length ?? 0;
  for (let round = 0; round < 20; round++) {
    member.replica?.beginSnapshot();
    put(cluster, `/s${round}`);
    assert.ok(count() <= 6, String(count()));
  }
  for (let round = 0; round < 10; round++) {
    member.replica?.log?.requestRoll();
    put(cluster, `/l${round}`);
  }
  assert.ok(count() > 10);
});
