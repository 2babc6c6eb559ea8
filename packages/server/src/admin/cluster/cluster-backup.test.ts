import assert from 'node:assert/strict';
import { test } from 'node:test';
import { backupAlarm, backupText } from '@meerkat/api/text';
import type { BackupStatus } from '@meerkat/archive';
import type { BackupIdentity } from '@meerkat/archive/member-files';
import { backupFigures, backupNotes } from '../../backup/backup-figures.ts';
import { defaultBackupConfig } from '../../configuration/settings/backup-config.ts';
import { notes } from '../../four-letter-words/monitor-word.ts';
import { answerText, type WordContext } from '../../four-letter-words/word-context.ts';
import { parseReport } from '../../members/member-report.ts';
import { clusterBackup } from './cluster-backup.ts';

const hourMs = 3_600_000;
const nowMs = 1000 * hourMs;

interface Facts {
  readonly status?: Partial<BackupStatus>;
  readonly identity?: Partial<BackupIdentity>;
  readonly store?: string;
  readonly uptimeMs?: number;
  readonly host?: string;
}

function backupOf(...members: Facts[]) {
  return clusterBackup(
    members.map(({ status, identity, store = null, uptimeMs = hourMs, host }, index) => {
      const files = {
        identity: (identity ?? null) as BackupIdentity | null,
        status: (status ?? null) as BackupStatus | null,
      };
      const figures = backupFigures(files, { ...defaultBackupConfig, store }, { nowMs, uptimeMs });
      const context = { notes: () => [...figures, ...backupNotes(files.status, nowMs - uptimeMs)] };
      const name = `zk${index + 1}`;
      return {
        name,
        host: host ?? name,
        ...parseReport(answerText(notes, context as unknown as WordContext)),
      };
    }),
  );
}

/** A member whose archiver has last worked `ageMs` ago. */
function archived(ageMs: number, changes: Partial<BackupStatus> = {}): Facts {
  const timeMs = nowMs - ageMs;
  return {
    identity: {},
    status: { problem: null, updatedMs: timeMs, completeMs: timeMs, ...changes },
  };
}

function drilled(ageMs: number, problem: string | null = null): Partial<BackupStatus> {
  return { drill: { line: 1, endedMs: nowMs - ageMs, problem }, undrilledSinceMs: nowMs - ageMs };
}

test('an ensemble without a continuous backup has no state of one', () => {
  const clone = { status: archived(hourMs).status ?? {} };
  assert.equal(backupOf({}, { identity: {} }, clone), null);
});

test('a backup that has never run is reported once its servers have had the time', () => {
  for (const facts of [{ store: '/store' }, { identity: { isContinuous: true } }]) {
    const young = backupOf({ ...facts, uptimeMs: 59_000 }, {});
    assert.deepEqual([young?.level, young?.explanation], ['ok', 'The backup is starting.']);
    const old = backupOf({ ...facts, uptimeMs: 0 }, facts);
    assert.deepEqual([old?.level, old?.state, old?.failing], ['warning', 'tooOld', ['zk2']]);
  }
});

test('one archiver keeps the backup current, and the others are named', () => {
  const backup = backupOf(
    archived(9 * hourMs, drilled(10 * hourMs, 'damage')),
    archived(4000, drilled(5 * hourMs)),
  );
  assert.equal(backup?.level, 'ok');
  assert.equal(
    backup?.explanation,
    'The backup is 4 s old. Its last restore test passed 5 h ago. No archiver works on zk1. ' +
      'For the reason, read the log of zk1, and check whether the store hangs.',
  );
  assert.match(backupText(backup ?? assert.fail(), 'zh'), /4 秒前.*5 小时前.*zk1/);
});

test('the age is too high after a minute, or after four intervals of a slow archiver', () => {
  const stateAt = (ageMs: number, intervalMs: number) =>
    backupOf(archived(ageMs, { intervalMs }))?.state;
  assert.deepEqual(
    [
      stateAt(60_000, 100),
      stateAt(61_000, 10_000),
      stateAt(4 * hourMs, hourMs),
      stateAt(-hourMs, 100),
    ],
    ['current', 'tooOld', 'current', 'tooOld'],
  );
  assert.equal(backupOf(archived(2 * hourMs), archived(hourMs))?.ageMs, hourMs);
});

test('a backup that is too old is critical after an hour, or when all spools are full', () => {
  const full = archived(120_000, { isSpoolFull: true });
  assert.equal(backupOf(archived(hourMs - 1000))?.level, 'warning');
  assert.equal(backupOf(archived(hourMs))?.level, 'critical');
  assert.equal(backupOf(full, archived(120_000))?.level, 'warning');
  assert.equal(backupOf(full, full)?.level, 'critical');
});

test('a drill that is a whole interval late is a warning, and one that has failed is critical', () => {
  const cases: [Partial<BackupStatus>, string][] = [
    [{}, 'ok none'],
    [{ undrilledSinceMs: nowMs - 47 * hourMs }, 'ok none'],
    [{ undrilledSinceMs: nowMs - 49 * hourMs }, 'warning overdue'],
    [drilled(47 * hourMs), 'ok passed'],
    [drilled(49 * hourMs), 'warning overdue'],
    [drilled(0, 'damage'), 'critical failed'],
  ];
  for (const [status, expected] of cases) {
    const backup = backupOf(archived(0, status));
    assert.equal(`${backup?.level} ${backup?.drill}`, expected);
  }
});

test("the status has the archivers' own reasons, and warns if most of them fail", () => {
  const blind = archived(hourMs, { problem: 'The folder is missing', updatedMs: nowMs });
  assert.equal(backupOf(blind, archived(0), archived(0))?.level, 'ok');
  const backup = backupOf(blind, archived(0), blind) ?? assert.fail();
  assert.equal(backup.level, 'warning');
  assert.match(backup.explanation, /on zk1 and zk3\. zk1 and zk3: The folder is missing\.$/);
  assert.equal(backupAlarm(backup, 'en'), 'Most members cannot back up.');
  const failed = backupOf(archived(0, drilled(0, 'An object is damaged.')));
  assert.match(failed?.explanation ?? '', /restore test failed 0 s ago\. An object is damaged\.$/);
});

test('a reason does not show the path of a znode', () => {
  const problem = 'Only one of them has created /secret with the transaction 0x2.';
  const backup = backupOf(archived(0, { problem }));
  assert.match(backup?.explanation ?? '', /has created a znode with the transaction 0x2/);
});

test("a store on the disk of a member's data is a warning, unless all are on one machine", () => {
  const near = archived(0, { isOnDataDisk: true });
  for (const [hosts, level] of [
    [['zk1', 'zk2'], 'warning'],
    [['zk1'], 'ok'],
    [['zk1', 'zk1'], 'ok'],
    [['127.0.0.1', '127.0.0.2', 'localhost'], 'ok'],
  ] as const) {
    const backup = backupOf(
      ...hosts.map((host, at) => ({ ...(at === 0 ? near : archived(0)), host })),
    );
    assert.equal(backup?.level, level);
    assert.match(backup.explanation, /same file system as the data of zk1,/);
  }
});

test('a store that is down is a warning at once, also right after the start', () => {
  const problem = 'Cannot list /store: ENOENT.';
  const young = (status: Partial<BackupStatus>) => ({
    ...archived(9000, status),
    uptimeMs: 20_000,
  });
  const down = young({ state: 'spooling', problem });
  for (const member of [down, { ...down, uptimeMs: hourMs }]) {
    const backup = backupOf(member, member) ?? assert.fail();
    assert.deepEqual([backup.level, backupAlarm(backup, 'en')], ['warning', 'The backup fails.']);
    assert.match(backup.explanation, /^No archiver works .* ENOENT\. The backup is 9 s old\./);
  }
  const waiting = young({ state: 'waiting', problem: 'The server does not serve.' });
  assert.deepEqual(backupOf(waiting, waiting)?.failing, []);
  assert.equal(backupOf(down, young({}), young({}))?.level, 'ok');
});

test('a store that was down before a restart does not count as down after it', () => {
  const restarted = { ...archived(9000, { state: 'spooling', problem: 'ENOENT' }), uptimeMs: 2000 };
  assert.deepEqual(backupOf(restarted, restarted)?.failing, []);
});
