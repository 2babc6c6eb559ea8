/** Follows the remedy of each refusal to start, on a standalone server and on three members. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  LogFileReader,
  listLogs,
  listSetAside,
  listSnapshots,
  lossMarkerPath,
  lossText,
  noOwner,
  OfflineDatabase,
  type SnapshotConfig,
  type StorageErrorKind,
  writeAcceptance,
} from '@meerkat/engine';
import { formatZxid, utf8 } from '@meerkat/protocol';
import { SeededRandom } from '@meerkat/world';
import { type DataFiles, filesOf, recordOf, replaceFiles } from '../ensemble/data-files.ts';
import { ScriptedCluster, type ScriptedClusterOptions } from '../ensemble/scripted-cluster.ts';
import { type EnsembleMember, ProcessDied } from '../members/ensemble-member.ts';
import { create, ephemeral } from '../model/operations.ts';
import {
  acceptAnyLoss,
  autocreate,
  decide,
  has,
  start,
  withSecondHistory,
  write,
} from '../testing/wrong-disks.ts';

interface Refusal {
  readonly name: string;
  readonly spoil: (member: EnsembleMember) => void;
  /** The remedy that gives nothing up: its words, and its steps. Default: `putBack`. */
  readonly repair: readonly [RegExp, ((member: EnsembleMember) => void)?];
  /** The znodes after `accept-loss`, and its words for the loss, with the counters of zxids. */
  readonly accepted?: readonly [names: string, loss: string];
  /** The words of a standalone server, if they differ. */
  readonly lossAlone?: string;
  readonly only?: 'standalone' | 'members';
}

const all = 'abcdef';

/**
 * Each server has these files, and all are down. Transaction 1 begins the session.
 *
 * ```text
 * snapshot.0  log.1: 1 a b  snapshot.3  log.4: c d  log.6: e f
 * ```
 */
function stopped(voters: number, more: ScriptedClusterOptions = {}): ScriptedCluster {
  const options = { voters, separateLogs: true, config: autocreate, ...more };
  const cluster = new ScriptedCluster(options).start();
  const client = cluster.open(cluster.member(1));
  for (const name of all) {
    client.call(...create(`/${name}`));
    cluster.advance(100);
    for (const { replica } of cluster.members) {
      if (name === 'b') replica?.beginSnapshot();
      if (name === 'd') replica?.log?.requestRoll();
    }
    cluster.advance(100);
  }
  for (const member of cluster.members) member.crash('kill');
  return cluster;
}

function log({ disk, logDirectory }: EnsembleMember, at: number): string {
  return listLogs(disk, logDirectory).at(at)?.path ?? assert.fail();
}

function snapshots({ disk, snapshotDirectory }: EnsembleMember): string[] {
  return listSnapshots(disk, snapshotDirectory).map(({ path }) => path);
}

function removeAll({ disk }: EnsembleMember, paths: readonly string[]): void {
  for (const path of paths) disk.remove(path);
}

function removeLogs(member: EnsembleMember, ...places: readonly number[]): void {
  removeAll(
    member,
    places.map((at) => log(member, at)),
  );
}

/** Changes the body of a log's first record. */
function changeRecord(
  member: EnsembleMember,
  at: number,
  change: (body: Buffer, checksum: Buffer) => void,
): void {
  const path = log(member, at);
  const reader = new LogFileReader(member.disk, path);
  reader.next();
  const bytes = Buffer.from(member.disk.contentOf(path));
  change(bytes.subarray(reader.start, reader.end), bytes.subarray(reader.start - 8));
  member.disk.place(path, bytes);
}

function adler32(bytes: Uint8Array): number {
  let [low, high] = [1, 0];
  for (const byte of bytes) {
    low = (low + byte) % 65_521;
    high = (high + low) % 65_521;
  }
  return high * 65_536 + low;
}

function configure(member: EnsembleMember, change: Partial<SnapshotConfig>): void {
  member.config = { ...member.config, snapshot: { ...member.config.snapshot, ...change } };
}

function place({ disk, snapshotDirectory }: EnsembleMember, name: string, text: string): void {
  disk.place(`${snapshotDirectory}/${name}`, utf8(text));
}

/** Puts the logs of another ensemble in place. */
function mountOtherLogs(member: EnsembleMember): void {
  const other = new ScriptedCluster({ separateLogs: true, seed: 2 }).start();
  write(other, '/other');
  const { disk, logDirectory } = other.member(1);
  member.disk.removeDirectory(member.logDirectory);
  for (const [name, bytes] of disk.durableFiles(logDirectory))
    member.disk.place(`${member.logDirectory}/${name}`, bytes);
}

/**
 * The compiler demands a row for each kind that keeps files from being used. `member-files.test.ts`
 * has the remedies of `filesOfMember`.
 */
const refusals: Record<
  Exclude<StorageErrorKind, 'truncateImpossible' | 'foundingRefused' | 'filesOfMember'>,
  readonly Refusal[]
> = {
  directoryMissing: [
    {
      name: 'a volume that is not mounted',
      spoil: (member) => {
        configure(member, { datadirAutocreate: false });
        member.disk.removeDirectory(member.logDirectory);
      },
      repair: [/Check that its disk is mounted/],
    },
  ],
  databaseMissing: [
    {
      name: 'no files without db.autocreate',
      only: 'standalone',
      spoil: (member) => {
        configure(member, { dbAutocreate: false });
        member.wipe();
      },
      repair: [/Restore the data/],
    },
    {
      name: 'nothing but the small files',
      only: 'members',
      spoil: (member) => {
        removeLogs(member, 0, 1, 2);
        removeAll(member, snapshots(member));
      },
      repair: [/Check dataDir and its volume/],
    },
  ],
  misplacedFiles: [
    {
      name: 'a log among the snapshots',
      spoil: (member) => member.disk.rename(log(member, 2), `${member.snapshotDirectory}/log.6`),
      repair: [/move the file to the other one/],
    },
  ],
  fileNameDamaged: [
    {
      name: 'a name beyond 2^53',
      spoil: (member) => place(member, 'snapshot.20270103140000', ''),
      repair: [
        /move it out/,
        (member) => member.disk.remove(`${member.snapshotDirectory}/snapshot.20270103140000`),
      ],
    },
  ],
  logHeaderDamaged: [
    {
      name: 'a changed header',
      spoil: (member) => member.disk.corrupt(log(member, 1), 0, 1),
      repair: [/Copy the first 16 bytes/, (member) => member.disk.corrupt(log(member, 1), 0, 0x5a)],
      accepted: [all, 'any transaction after 7'],
    },
    {
      name: 'a compressed copy of a log',
      spoil: (member) => member.disk.place(`${log(member, 2)}.gz`, utf8('no log, but long enough')),
      repair: [/move it out/, (member) => removeLogs(member, 3)],
      accepted: [all, 'any transaction after 7'],
    },
  ],
  logRecordDamaged: [
    {
      name: 'a wrong checksum',
      spoil: (member) => changeRecord(member, 1, (body) => body.fill(0x55, 20, 24)),
      repair: [/restore the log/],
      accepted: ['abdef', 'these transactions: 4, and any after 7'],
    },
    {
      name: 'a transaction of an unknown type',
      spoil: (member) =>
        changeRecord(member, 2, (body, checksum) => {
          body.writeInt32BE(999, 28);
          checksum.writeUInt32BE(adler32(body));
        }),
      repair: [/restore the log/],
      accepted: ['abcdf', 'these transactions: 6, and any after 7'],
    },
  ],
  logGap: [
    {
      name: 'the newest snapshot with the newest log',
      spoil: (member) => {
        removeLogs(member, 0, 1);
        removeAll(member, snapshots(member).slice(0, -1));
      },
      repair: [/Restore the missing log/],
      accepted: ['abef', 'these transactions: 4 to 5, and any after 7'],
    },
    {
      name: 'a log that was copied in part',
      spoil: (member) => member.disk.truncate(log(member, 1), 140),
      repair: [/Restore the missing log/],
      accepted: ['abcef', 'these transactions: 5, and any after 7'],
    },
    {
      name: 'an emptied log',
      spoil: (member) => member.disk.truncate(log(member, 1), 0),
      repair: [/Restore the missing log/],
      accepted: ['abef', 'these transactions: 4 to 5, and any after 7'],
    },
  ],
  logWithoutSnapshot: [
    {
      name: 'all logs without a snapshot',
      spoil: (member) => removeAll(member, snapshots(member)),
      repair: [
        /set snapshot\.trust\.empty=true/,
        (member) => configure(member, { trustEmpty: true }),
      ],
      accepted: [all, 'any transaction after 7'],
    },
  ],
  snapshotDamaged: [
    {
      name: 'a snapshot that was copied in part, without any other file',
      spoil: (member) => {
        removeLogs(member, 0, 1, 2);
        removeAll(member, snapshots(member).slice(0, -1));
        member.disk.truncate(snapshots(member)[0] ?? '', 100);
      },
      repair: [/Restore the snapshot/],
      accepted: ['', 'any transaction after 0'],
      lossAlone: 'these transactions: 1 to 3, and any after 3',
    },
    {
      name: 'a damaged snapshot after an older one',
      spoil: (member) => {
        removeLogs(member, 0, 1, 2);
        member.disk.corrupt(snapshots(member).at(-1) ?? '', 30, 0x55);
      },
      repair: [/Restore the snapshot/],
      accepted: ['', 'any transaction after 0'],
      lossAlone: 'these transactions: 1 to 3, and any after 3',
    },
    {
      name: 'a snapshot of a busy server alone',
      spoil: (member) => {
        removeLogs(member, 0, 1, 2);
        removeAll(member, snapshots(member).slice(0, -1));
        const [newest = ''] = snapshots(member);
        // With an earlier name, it has transactions that were applied while it was written.
        member.disk.rename(newest, newest.replace(/3$/, '1'));
      },
      repair: [/Restore the logs/],
      accepted: ['ab', 'these transactions: 2 to 3, and any after 3'],
    },
  ],
  epochsDisagree: [
    {
      name: 'an epoch that is no number',
      only: 'members',
      spoil: (member) => place(member, 'currentEpoch', 'one'),
      repair: [/remove the files currentEpoch and acceptedEpoch/, removeEpochs],
    },
    {
      name: 'the epochs of an earlier time',
      only: 'members',
      spoil: (member) => {
        for (const name of ['currentEpoch', 'acceptedEpoch']) place(member, name, '0');
      },
      repair: [/remove the files currentEpoch and acceptedEpoch/, removeEpochs],
    },
  ],
  digestMismatch: [
    {
      name: 'logs alone, of which the first is missing',
      spoil: (member) => {
        configure(member, { trustEmpty: true });
        removeLogs(member, 0);
        removeAll(member, snapshots(member));
      },
      repair: [/Put the missing log back/],
      accepted: ['cdef', 'any transaction after 7'],
    },
  ],
  logsMissing: [
    {
      name: 'a new volume for the logs',
      spoil: (member) => member.disk.removeDirectory(member.logDirectory),
      repair: [/put the missing logs back/],
      accepted: ['ab', 'any transaction after 3'],
    },
  ],
  historiesMixed: [
    {
      name: 'the logs of another ensemble',
      spoil: mountOtherLogs,
      repair: [/which volumes are mounted/],
      accepted: ['ab', 'any transaction after 3'],
    },
  ],
  historyIdDamaged: [
    {
      name: 'a damaged historyId',
      only: 'members',
      spoil: (member) => {
        for (const directory of [member.snapshotDirectory, member.logDirectory])
          member.disk.place(`${directory}/historyId`, utf8('?'));
      },
      repair: [/takes the data of its leader/],
      accepted: [all, 'any transaction after 7'],
    },
  ],
  formatUnknown: [
    {
      name: 'a file of a later release',
      spoil: (member) => place(member, 'adopting', 'format 2\n'),
      // That release completes its work.
      repair: [
        /Start the release/,
        ({ disk, snapshotDirectory }) => disk.remove(`${snapshotDirectory}/adopting`),
      ],
    },
  ],
};

function removeEpochs(member: EnsembleMember): void {
  const paths = ['currentEpoch', 'acceptedEpoch'].map(
    (name) => `${member.snapshotDirectory}/${name}`,
  );
  removeAll(member, paths);
}

/** Starts the members, and stops those that fail. Returns the first refusal. */
function refusalOf(cluster: ScriptedCluster, members = cluster.members): string {
  cluster.takeNotices();
  const failed = members.filter((member) => !member.start());
  cluster.advance(1);
  for (const member of failed) member.crash('kill');
  cluster.advanceTicks(5);
  assert.ok(cluster.members.every(({ isServing }) => !isServing));
  return cluster.notices.find((line) => /cannot start|not trusted/.test(line)) ?? assert.fail();
}

function restart(cluster: ScriptedCluster): void {
  for (const member of cluster.members) if (member.isUp) member.crash('power');
  cluster.start();
}

function assertServed(cluster: ScriptedCluster, names: string): void {
  for (const member of cluster.members) {
    const served = all.split('').filter((name) => has(cluster, member, `/${name}`));
    assert.equal(served.join(''), names, `server ${member.id}`);
  }
}

/** Returns the losses in the log, without the start of the first epoch, and with counters only. */
function lossIn({ notices }: ScriptedCluster): string | undefined {
  return /That gives up (.*)/
    .exec(notices.join('\n'))?.[1]
    ?.replace('these transactions: any between 0x0 and 0x100000001, and any', 'any transaction')
    .replaceAll(/0x(10000000)?/g, '');
}

/** Gives up the start of the session, and the znodes that are not named. */
function giveUpAllBut(cluster: ScriptedCluster, names: string): void {
  const sessionZxid = cluster.members.length === 1 ? 1 : 0x1_0000_0001;
  cluster.giveUp(sessionZxid, sessionZxid);
  for (const [index, name] of all.split('').entries())
    if (!names.includes(name)) cluster.giveUp(sessionZxid + 1 + index, sessionZxid + 1 + index);
}

function testRefusal(voters: number, title: string, refusal: Refusal): void {
  const { spoil, repair, accepted } = refusal;
  test(`${title}: the repair that the message names brings all data back`, () => {
    const cluster = stopped(voters);
    const copies = new Map<EnsembleMember, DataFiles>();
    cluster.markDamaged(...cluster.members);
    for (const member of cluster.members) {
      copies.set(member, filesOf(member));
      spoil(member);
    }
    const message = refusalOf(cluster);
    const [words, steps = (member) => replaceFiles(member, copies.get(member) ?? assert.fail())] =
      repair;
    assert.match(message, words);
    assert.equal(message.includes('meerkat accept-loss'), accepted !== undefined, message);
    for (const member of cluster.members) {
      if (member.isUp) member.crash('kill');
      steps(member);
    }
    assertServed(cluster.start(), all);
  });
  if (accepted === undefined) return;
  test(`${title}: accept-loss keeps the rest, names the loss, and is needed once`, () => {
    const cluster = stopped(voters);
    cluster.markDamaged(...cluster.members);
    for (const member of cluster.members) spoil(member);
    refusalOf(cluster);
    giveUpAllBut(cluster, accepted[0]);
    decide(cluster, 1, 'accept');
    assertServed(cluster.start(), accepted[0]);
    assert.equal(lossIn(cluster), (voters === 1 && refusal.lossAlone) || accepted[1]);
    cluster.open(cluster.member(1)).call(...create('/later'));
    restart(cluster);
    assertServed(cluster, accepted[0]);
    assert.ok(cluster.members.every((member) => has(cluster, member, '/later')));
  });
}

for (const [kind, rows] of Object.entries(refusals)) {
  for (const row of rows) {
    if (row.only !== 'members') testRefusal(1, `${kind}, ${row.name}, standalone`, row);
    if (row.only !== 'standalone') testRefusal(3, `${kind}, ${row.name}, on all members`, row);
  }
}

/** No leader replaces these. */
const ofSetUp = ['directoryMissing', 'misplacedFiles', 'fileNameDamaged', 'formatUnknown'];
const damage = Object.entries(refusals).flatMap(([kind, rows]) =>
  ofSetUp.includes(kind) ? [] : rows,
);
for (const { name, spoil, only } of damage) {
  if (only === 'standalone') continue;
  test(`${name}, on one member: it takes the data of its leader, at most after discard-data`, () => {
    const cluster = stopped(3);
    cluster.markDamaged(cluster.member(3));
    spoil(cluster.member(3));
    if (refusalOf(cluster, [cluster.member(3)]).includes('cannot start')) {
      assert.match(cluster.notices.join(), /meerkat member discard-data/);
      decide(cluster, 3, 'discard');
    }
    assertServed(cluster.start(), all);
  });
}

test('an empty tree begins after a file initialize, or after discard-data on all members', () => {
  for (const { spoil, only } of refusals.databaseMissing) {
    const cluster = stopped(only === 'members' ? 3 : 1, withSecondHistory);
    cluster.markDamaged(...cluster.members);
    for (const member of cluster.members) spoil(member);
    assert.match(refusalOf(cluster), only === 'members' ? /discard-data/ : /named initialize/);
    for (const { id, disk, config } of cluster.members) {
      if (only === 'members') decide(cluster, id, 'discard');
      else disk.place(`${config.dataDir}/initialize`, new Uint8Array(0));
    }
    assertServed(cluster.start(), '');
  }
});

test('a rehearsal of accept-loss names the same loss as the server, and changes no file', () => {
  const cluster = stopped(1);
  const member = cluster.member(1);
  removeLogs(member, 1);
  const files = filesOf(member);
  const ports = { disk: member.disk, clock: cluster.clock, random: new SeededRandom(1) };
  const loss = lossText(new OfflineDatabase(ports, member.config).salvage());
  assert.deepEqual(filesOf(member), files);
  cluster.markDamaged(member);
  giveUpAllBut(cluster, 'abef');
  decide(cluster, 1, 'accept');
  assert.ok(cluster.start().notices.some((line) => line.endsWith(loss)));
  const kept = listSetAside(member.disk, member.config).flatMap((each) => each.files);
  assert.equal(kept.length, 4);
});

test('a crash at any step of an accepted loss loses no more than was accepted', () => {
  for (const { spoil, accepted } of [refusals.logGap, refusals.historiesMixed].map(
    (rows) => rows[0] as Refusal,
  )) {
    for (let operations = 1, hasCrashed = true; hasCrashed; operations++) {
      const cluster = stopped(1);
      const member = cluster.member(1);
      cluster.markDamaged(member);
      giveUpAllBut(cluster, accepted?.[0] ?? '');
      spoil(member);
      member.disk.place(lossMarkerPath(member.config.dataDir, 'accept'), new Uint8Array(0));
      member.crashAfter(operations, 'power');
      try {
        hasCrashed = !member.start();
      } catch (error) {
        assert.ok(error instanceof ProcessDied, String(error));
      }
      restart(cluster);
      assertServed(cluster, accepted?.[0] ?? '');
    }
  }
});

test('a standalone server does not assign the zxid in the name of an unreadable log again', () => {
  const cluster = stopped(1);
  const member = cluster.member(1);
  cluster.markDamaged(member);
  giveUpAllBut(cluster, 'abcd');
  member.disk.place(log(member, 2), utf8('no log, but long enough'));
  decide(cluster, 1, 'accept');
  assert.equal(lossIn(cluster.start()), 'these transactions: 6, and any after 6');
});

test('salvaged files of ZooKeeper do not count as intact after a restart', () => {
  for (const absent of [['historyId'], ['historyId', 'currentEpoch', 'acceptedEpoch']]) {
    const cluster = stopped(3);
    const member = cluster.member(1);
    cluster.markDamaged(member);
    giveUpAllBut(cluster, 'abef');
    removeLogs(member, 1);
    replaceFiles(member, new Map([...filesOf(member)].filter(([name]) => !absent.includes(name))));
    decide(cluster, 1, 'accept');
    start(cluster, 1);
    member.crash('power');
    start(cluster, 1);
    assert.equal(recordOf(member)?.owner, noOwner);
    assert.equal(member.replica?.member?.context.trust.mayLead, false);
  }
});

test('an automatic acceptance salvages nothing', () => {
  const cluster = stopped(3);
  const member = cluster.member(1);
  cluster.markDamaged(member);
  removeLogs(member, 1);
  const files = filesOf(member);
  writeAcceptance(member.disk, member.config.dataDir, 'automatic');
  refusalOf(cluster, [member]);
  assert.deepEqual(filesOf(member), files);
});

test('an intact follower gets the salvaged tree of its leader, although their zxids are equal', () => {
  const cluster = stopped(3);
  for (const member of cluster.members) member.config = { ...member.config, digestEnabled: false };
  cluster.markDamaged(cluster.member(3));
  giveUpAllBut(cluster, 'abef');
  removeLogs(cluster.member(3), 1);
  acceptAnyLoss(cluster.member(3));
  start(cluster, 3, 2);
  assert.equal(cluster.leader.id, 3);
  assertServed(cluster.start(), 'abef');
});

test('an ephemeral znode whose session began in a gap does not stay forever', () => {
  const cluster = new ScriptedCluster({ config: autocreate }).start();
  const client = cluster.open(cluster.leader);
  for (const { replica } of cluster.members) replica?.log?.requestRoll();
  client.call(...ephemeral('/a'));
  client.call(...create('/b'));
  for (const member of cluster.members) {
    member.crash('kill');
    removeLogs(member, 0);
  }
  cluster.markDamaged(...cluster.members);
  cluster.giveUp(0x1_0000_0001, 0x1_0000_0001);
  start(cluster, 1, 2, 3);
  decide(cluster, 2, 'accept');
  assertServed(cluster, 'b');
});

test('a backup of a standalone server starts three members after one accept-loss', () => {
  const alone = stopped(1).member(1);
  const backup = [...filesOf(alone)].filter(([name]) => ['snapshot.3', 'log.6'].includes(name));
  const cluster = new ScriptedCluster({ ...withSecondHistory, config: autocreate });
  cluster.markDamaged(...cluster.members);
  for (const member of cluster.members) replaceFiles(member, new Map(backup));
  assert.match(refusalOf(cluster), new RegExp(`between ${formatZxid(3)} and .*accept-loss`));
  decide(cluster, 3, 'accept');
  assertServed(cluster.start(), 'abef');
});

test('a damaged snapshot.0 is no first start if the other files are gone', () => {
  for (const voters of [1, 3]) {
    const cluster = stopped(voters);
    cluster.markDamaged(...cluster.members);
    for (const member of cluster.members) {
      const [first = '', ...later] = snapshots(member);
      removeLogs(member, 0, 1, 2);
      for (const path of later) member.disk.remove(path);
      member.disk.place(first, new Uint8Array(0));
    }
    assert.match(refusalOf(cluster), /None of the 1 snapshots can be used/);
  }
});
