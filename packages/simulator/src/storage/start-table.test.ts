/** Each row of the start's table, with a crash after each of its changes of a file. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  adler32,
  LogFileReader,
  listLogs,
  listSnapshots,
  lossMarkerPath,
  noNode,
  noOwner,
  noRecord,
  OfflineDatabase,
  recordHeadBytes,
  writeHistoryRecord,
} from '@meerkat/engine';
import { utf8 } from '@meerkat/protocol';
import { SeededRandom } from '@meerkat/world';
import { filesOf, recordOf, replaceFiles } from '../ensemble/data-files.ts';
import { ScriptedCluster, type ScriptedClusterOptions } from '../ensemble/scripted-cluster.ts';
import { acceptShownLoss } from '../ensemble/shown-loss.ts';
import { type EnsembleMember, ProcessDied } from '../members/ensemble-member.ts';
import { create } from '../model/operations.ts';
import { autocreate, write } from '../testing/wrong-disks.ts';

type Scene = readonly [ScriptedCluster, EnsembleMember];

/** Returns a killed server with `snapshot.0  log.1: 1 a  snapshot.2  log.3: b  log.4: c d`. */
function killed(options: ScriptedClusterOptions = {}): Scene {
  const all = { voters: 1, separateLogs: true, preAllocSizeKb: 4, config: autocreate, ...options };
  const cluster = new ScriptedCluster(all).start();
  const member = cluster.member(1);
  const client = cluster.open(member);
  for (const name of 'abcd') {
    client.call(...create(`/${name}`));
    cluster.advance(100);
    if (name === 'a') member.replica?.beginSnapshot();
    if (name === 'b') member.replica?.log?.requestRoll();
    cluster.advance(100);
  }
  for (const each of cluster.members) each.crash('kill');
  return [cluster, member];
}

function log({ disk, logDirectory }: EnsembleMember, at: number): string {
  return listLogs(disk, logDirectory).at(at)?.path ?? assert.fail();
}

/** Returns the offsets of the records in the newest log, and that of their end. */
function offsets(member: EnsembleMember): number[] {
  const reader = new LogFileReader(member.disk, log(member, -1));
  const found = [];
  while (reader.next()) found.push(reader.offset);
  return [...found, reader.offset];
}

function remove({ disk, snapshotDirectory, logDirectory }: EnsembleMember, names: RegExp): void {
  for (const directory of new Set([snapshotDirectory, logDirectory]))
    for (const name of disk.list(directory))
      if (names.test(name)) disk.remove(`${directory}/${name}`);
}

/** Starts a server, and returns the row that refuses it, or the znodes of its tree. */
function outcomeOf([cluster, member]: Scene): string {
  cluster.takeNotices();
  const hasStarted = member.start();
  const { replica } = member;
  const names = ['a', 'b', 'c', 'd'].filter(
    (name) => hasStarted && replica?.state.tree.znodes.find(utf8(`/${name}`), 0, 2) !== noNode,
  );
  cluster.advance(1);
  member.crash('kill');
  const refusal = /(?:cannot start|not trusted).*row (\S+) of the start/;
  return refusal.exec(cluster.notices.join('\n'))?.[1] ?? `/${names.join('')}`;
}

interface Row {
  readonly name: string;
  readonly options?: ScriptedClusterOptions;
  readonly spoil: (member: EnsembleMember, cluster: ScriptedCluster) => void;
  /** The outcome; for a refusal, the one after `accept-loss`. */
  readonly tree?: string;
}

const ofMembers = { voters: 3 };

const refusals: Record<string, Row> = {
  '1.1': {
    name: 'a log among the snapshots',
    spoil: (member) => member.disk.rename(log(member, -1), `${member.snapshotDirectory}/log.4`),
  },
  '2.1': {
    name: 'a member without its lines',
    options: ofMembers,
    spoil: (member) => {
      member.config = { ...member.config, ensemble: null };
    },
    tree: '/abcd',
  },
  '2.2': { name: 'no data', spoil: (member) => remove(member, /^(log|snapshot)/) },
  '2.3': {
    name: 'the logs of another history',
    spoil: (member) => {
      const record = { ...(recordOf(member) ?? noRecord), id: 'f'.repeat(32) };
      const logs = member.logDirectory;
      writeHistoryRecord(member.disk, { snapshots: logs, logs }, record);
    },
    tree: '/a',
  },
  '2.4': { name: 'a gap', spoil: (member) => member.disk.remove(log(member, -2)), tree: '/acd' },
  '2.5': {
    name: 'a damaged historyId',
    options: ofMembers,
    spoil: ({ disk, snapshotDirectory, logDirectory }) => {
      for (const each of [snapshotDirectory, logDirectory]) disk.corrupt(`${each}/historyId`, 9, 0);
    },
    tree: '/abcd',
  },
  '2.6': {
    name: 'a new dataLogDir',
    spoil: (member) => member.disk.removeDirectory(member.logDirectory),
    tree: '/a',
  },
  '2.7': {
    name: 'an emptied newest log',
    spoil: (member) => member.disk.truncate(log(member, -1), 0),
    tree: '/ab',
  },
  '2.8': {
    name: 'a shortened newest log',
    spoil: (member) => member.disk.truncate(log(member, -1), (offsets(member)[1] ?? 0) + 20),
    tree: '/abc',
  },
  '2.9': {
    name: 'logs that end before the snapshot',
    spoil: ({ disk, snapshotDirectory }) => {
      const newest = listSnapshots(disk, snapshotDirectory).at(-1)?.path ?? '';
      disk.rename(newest, `${snapshotDirectory}/snapshot.9`);
    },
    tree: '/a',
  },
  '2.10': {
    name: 'a recorded zxid that is gone',
    options: ofMembers,
    spoil: (member) => {
      const record = { ...(recordOf(member) ?? noRecord), durableZxids: [0x1_0000_0009] };
      const directories = { snapshots: member.snapshotDirectory, logs: member.logDirectory };
      writeHistoryRecord(member.disk, directories, record);
    },
    tree: '/abcd',
  },
  '2.11': {
    name: 'the later logs of ZooKeeper alone',
    spoil: (member) => {
      const snapshot = { ...member.config.snapshot, trustEmpty: true };
      member.config = { ...member.config, snapshot };
      remove(member, /^(log\.1$|snapshot|chain|historyId)/);
    },
    tree: '/bcd',
  },
  '2.12': {
    name: 'a log that is lost with the chain',
    spoil: (member) => {
      for (const name of ['log.4', 'chain']) member.disk.remove(`${member.logDirectory}/${name}`);
    },
    tree: '/ab',
  },
};

const starts: Record<string, Row> = {
  '1.2': {
    name: 'an adopted snapshot beside the old files',
    spoil: ({ disk, snapshotDirectory }) =>
      disk.place(`${snapshotDirectory}/adopting`, utf8('0x2')),
    tree: '/a',
  },
  '1.3': {
    name: 'discarded data',
    options: ofMembers,
    spoil: ({ disk, config }) => disk.place(lossMarkerPath(config.dataDir, 'discard'), utf8('')),
    tree: '/',
  },
  '1.4': {
    name: 'an accepted loss that has been repaired',
    spoil: (member, cluster) => {
      const [path, files] = [log(member, -1), filesOf(member)];
      member.disk.remove(path);
      acceptShownLoss(cluster, member);
      member.disk.place(path, files.get('log.4') ?? assert.fail());
    },
    tree: '/abcd',
  },
  '3.3': {
    name: 'no files without db.autocreate',
    spoil: (member) => {
      const snapshot = { ...member.config.snapshot, dbAutocreate: false };
      member.config = { ...member.config, snapshot };
      member.wipe();
    },
    tree: '3.3',
  },
  '3.4': {
    name: 'a file initialize beside the small files of another history',
    spoil: (member) => {
      remove(member, /^(log|snapshot)/);
      member.disk.place(`${member.config.dataDir}/initialize`, new Uint8Array(0));
    },
    tree: '/',
  },
  '3.5': {
    name: 'a wrong digest in the last transaction',
    spoil: (member) => {
      const [start = 0, end = 0] = offsets(member).slice(-2);
      const bytes = Buffer.from(member.disk.contentOf(log(member, -1)));
      bytes.writeUInt8(bytes.readUInt8(end - 2) ^ 1, end - 2);
      bytes.writeUInt32BE(adler32(bytes, start + recordHeadBytes, end - 1), start + 4);
      member.disk.place(log(member, -1), bytes);
    },
    tree: '/abcd',
  },
  '3.6': {
    name: 'a torn end, and an empty log',
    spoil: (member) => {
      member.disk.corrupt(log(member, -1), (offsets(member).at(-1) ?? 0) + 11, 99);
      member.disk.place(`${member.logDirectory}/log.6`, new Uint8Array(0));
    },
    tree: '/abcd',
  },
};

function spoiled({ options, spoil }: Row): Scene {
  const [cluster, member] = killed(options);
  cluster.markDamaged(member);
  cluster.giveUp(1);
  spoil(member, cluster);
  return [cluster, member];
}

/** Ends a start before a change of a file, or else after it. Returns whether it was the former. */
function startUntilChange(member: EnsembleMember, count: number, how: 'power' | 'kill'): boolean {
  let changes = 0;
  member.diskFault = ({ kind }) => {
    if (kind !== 'read' && changes++ === count) throw new ProcessDied(member, how);
    return null;
  };
  try {
    member.start();
  } catch (error) {
    assert.ok(error instanceof ProcessDied, String(error));
  }
  const hasCrashed = changes > count;
  member.diskFault = () => null;
  member.crash(how);
  return hasCrashed;
}

/** Ends a start before each of its changes in turn, and then starts the server twice. */
function assertSurvivesCrashes(prepare: () => Scene, expected: string | undefined): void {
  for (const how of ['power', 'kill'] as const) {
    for (let [count, hasCrashed] = [0, true]; hasCrashed; count++) {
      const scene = prepare();
      hasCrashed = startUntilChange(scene[1], count, how);
      for (const life of [1, 2])
        assert.equal(outcomeOf(scene), expected, `start ${life} after ${how} at change ${count}`);
    }
  }
}

for (const [number, row] of Object.entries(refusals)) {
  test(`row ${number} refuses ${row.name} at each start, and changes no file`, () => {
    const scene = spoiled(row);
    const files = filesOf(scene[1]);
    for (const _ of [1, 2]) assert.equal(outcomeOf(scene), number);
    assert.deepEqual(filesOf(scene[1]), files);
  });

  test(`row ${number} ends the same after accept-loss, with a crash at any step`, () => {
    assertSurvivesCrashes(() => {
      const scene = spoiled(row);
      acceptShownLoss(...scene);
      return scene;
    }, row.tree ?? number);
  });
}

for (const [number, row] of Object.entries(starts)) {
  test(`row ${number} ends the same for ${row.name}, with a crash at any step`, () => {
    assertSurvivesCrashes(() => spoiled(row), row.tree);
  });
}

const laterLosses: Record<string, readonly [shown: string, row: string, lose: RegExp]> = {
  'an earlier end': ['2.7', '2.7', /^log\.3$/],
  'a wider gap': ['2.4', '2.4', /^(snapshot\.2|log\.1)$/],
};

for (const [name, [shown, number, lost]] of Object.entries(laterLosses)) {
  test(`accept-loss does not cover ${name} than it has shown, but the next one does`, () => {
    const scene = spoiled(refusals[shown] ?? assert.fail());
    acceptShownLoss(...scene);
    remove(scene[1], lost);
    assert.equal(outcomeOf(scene), number);
    assert.match(scene[0].notices.join('\n'), /that decision is withdrawn/);
    acceptShownLoss(...scene);
    assert.match(outcomeOf(scene), /^\//);
  });
}

/** Returns a member without its chain. The log of `/c` ends an epoch, so its loss leaves no gap. */
function withSecondEpoch(): Scene {
  const [cluster, member] = killed(ofMembers);
  write(cluster.start(), '/e');
  cluster.advance(100);
  cluster.crash(cluster.members, 'kill');
  cluster.markDamaged(member);
  cluster.giveUp(1);
  remove(member, /^chain$/);
  return [cluster, member];
}

test('a lost chain hides no other loss, and its accept-loss covers none', () => {
  const scene = withSecondEpoch();
  assert.equal(outcomeOf(scene), '2.12');
  acceptShownLoss(...scene);
  scene[1].disk.remove(log(scene[1], -2));
  assert.equal(outcomeOf(scene), '2.10');
});

test('the accept-loss of a fault beside a lost chain outlasts a crash at any step', () => {
  assertSurvivesCrashes(() => {
    const scene = withSecondEpoch();
    scene[1].disk.remove(log(scene[1], -2));
    acceptShownLoss(...scene);
    return scene;
  }, '/ab');
});

test('a member never passes for intact after a failure during the repair of a shortened log', () => {
  for (let [count, hasFailed] = [0, true]; hasFailed; count++) {
    const scene = spoiled({ ...(refusals['2.8'] ?? assert.fail()), options: ofMembers });
    const [, member] = scene;
    acceptShownLoss(...scene);
    hasFailed = startUntilChange(member, count, 'kill');
    if (outcomeOf(scene) !== '2.8') assert.equal(recordOf(member)?.owner, noOwner, `at ${count}`);
  }
});

test('a server whose last file is an unreadable snapshot.0 begins an empty tree only on request', () => {
  const scene = killed({ separateLogs: false });
  const [cluster, member] = scene;
  remove(member, /^(log|snapshot\.2|chain)/);
  member.disk.truncate(`${member.snapshotDirectory}/snapshot.0`, 9);
  cluster.markDamaged(member);
  cluster.giveUp(1);
  assert.equal(outcomeOf(scene), '2.2');
  member.disk.place(`${member.config.dataDir}/initialize`, new Uint8Array(0));
  assert.equal(outcomeOf(scene), '/');
});

test('a forgotten accept-loss of a member does not start it as a standalone server', () => {
  const scene = killed(ofMembers);
  acceptShownLoss(...scene);
  refusals['2.1']?.spoil(scene[1], scene[0]);
  scene[0].markDamaged(scene[1]);
  assert.equal(outcomeOf(scene), '2.1');
});

test('a server that has lost all files but historyId does not begin an empty tree', () => {
  const scene = killed({ separateLogs: false });
  remove(scene[1], /^(log|snapshot|chain)/);
  scene[0].markDamaged(scene[1]);
  assert.equal(outcomeOf(scene), '2.2');
});

test('each member records its chain in the first epoch, also without db.autocreate', () => {
  const cluster = new ScriptedCluster();
  cluster.member(1).wipe();
  cluster.start().advance(100);
  assert.deepEqual(
    cluster.members.map((member) => recordOf(member)?.hasChain),
    [true, true, true],
  );
});

test('the doctor names the row that opens the files', () => {
  for (const number of ['3.3', '3.4', '3.5', '3.6']) {
    const [{ clock }, { disk, config }] = spoiled(starts[number] ?? assert.fail());
    const database = new OfflineDatabase({ disk, clock, random: new SeededRandom(1) }, config);
    assert.equal(database.recover().row, number);
  }
});

test('a padded log is refused wherever it is cut within a record, but not within its padding', () => {
  const scene = killed({ separateLogs: false });
  const [cluster, member] = scene;
  const [files, [, start = 0, end = 0]] = [filesOf(member), offsets(member)];
  cluster.markDamaged(member);
  const cutAt = (sizeBytes: number): string => {
    replaceFiles(member, files);
    member.disk.truncate(log(member, -1), sizeBytes);
    return outcomeOf(scene);
  };
  for (let size = start + 1; size < end; size++) assert.equal(cutAt(size), '2.8', `at ${size}`);
  for (const size of [end, end + recordHeadBytes, 4096]) assert.equal(cutAt(size), '/abcd');
});

test('a partial copy beside the newest log does not make it look shortened', () => {
  const scene = killed();
  const [, member] = scene;
  const part = member.disk.contentOf(log(member, -1)).slice(0, (offsets(member)[1] ?? 0) + 20);
  member.disk.place(`${log(member, -1)}.bak`, part);
  assert.equal(outcomeOf(scene), '/abcd');
});

test('no power failure makes a log look shortened, also in a group that outgrows the padding', () => {
  for (let seed = 0; seed < 120; seed++) {
    const scene = killed({ seed, preAllocSizeKb: seed % 5 === 0 ? 0 : 1 });
    const [cluster, member] = scene;
    const client = cluster.start().open(member);
    cluster.advance(100);
    if (seed % 4 === 0) member.replica?.log?.requestRoll();
    member.crashAfter(1 + (seed % 7), 'power');
    for (const name of 'wxyz') {
      if (member.isUp) client.send(...create(`/${name}`, { data: 'v'.repeat(9000) }));
      cluster.advance(100);
    }
    assert.equal(member.isUp, false);
    assert.equal(outcomeOf(scene), '/abcd', `seed ${seed}`);
  }
});

test('a log that its server has cut after a failed sync is not taken for a shortened one', () => {
  const scene = killed();
  const [cluster, member] = scene;
  const client = cluster.start().open(member);
  member.diskFault = ({ kind, path }) => (kind === 'sync' && path.includes('/log.') ? 'EIO' : null);
  client.send(...create('/failed'));
  cluster.advance(100);
  member.diskFault = () => null;
  member.crash('power');
  assert.equal(offsets(member).at(-1), member.disk.sizeBytes(log(member, -1)));
  assert.equal(outcomeOf(scene), '/abcd');
});
