import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Cluster } from '@meerkat/api';
import type { ArchiverStatus, BackupStatus } from '@meerkat/archive';
import { defaultReplicaConfig, parseQuorumConfig } from '@meerkat/engine';
import { anyoneIdUnsafe, asZxid, openAclUnsafe, Perms } from '@meerkat/protocol';
import { readConfigurationArguments } from '@meerkat/server';
import type { TreeFigures } from '../../../past/files/tree-figures.ts';
import { notAsked } from '../probes/member.ts';
import type { Survey, SurveyedMember } from '../probes/survey.ts';
import { checkAgreement } from './agreement.ts';
import { checkBackup } from './backup.ts';
import { checkClocks } from './clocks.ts';
import { checkConfiguration } from './configuration.ts';
import { checkLogDisk, checkRoom } from './disks.ts';
import { checkEnsemble } from './ensemble.ts';
import { type Finding, lacksWord } from './finding.ts';
import { followingHealth } from './health.ts';
import { checkNumbers } from './numbers.ts';
import { checkSecurity } from './security.ts';
import { checkSessions } from './sessions.ts';
import { checkSizes } from './sizes.ts';

const dayMs = 86_400_000;

/** Expects one finding for each pattern, besides those that are ok. */
function expect(findings: readonly Finding[], ...patterns: RegExp[]): void {
  const lines = findings.flatMap(({ level, measured }) =>
    level === 'ok' ? [] : `${level} ${measured}`,
  );
  assert.equal(lines.length, patterns.length, lines.join('\n'));
  for (const [i, pattern] of patterns.entries()) assert.match(lines[i] ?? '', pattern);
}

function surveyOf(...changes: Partial<SurveyedMember>[]): Survey {
  const quorum = parseQuorumConfig(changes.map((_, i) => `server.${i + 1}=zk${i}:1:2`).join('\n'));
  const members = changes.map((change, i): SurveyedMember => {
    const state = i === 0 ? 'leader' : 'follower';
    return {
      ...notAsked,
      id: i + 1,
      name: `server.${i + 1}`,
      ports: [],
      state,
      zxid: 1,
      quorum,
      ...change,
    };
  });
  return { quorum, members, own: notAsked, ownId: 1 };
}

const tree: TreeFigures = {
  zxid: 1,
  rootAcl: [],
  largestValue: { path: '/value', value: 600 },
  largestList: { path: '/list', value: 950 },
  highestCounter: { path: '/queue', value: 2 ** 30 },
  recent: { sinceMs: 0, transactions: 2 ** 28, epochs: 0, creates: 2 ** 28 },
};

test('a disk is slow by its median or its tail, but not by a single sync', () => {
  const times = (slow: number, slowMs: number) =>
    Array.from({ length: 200 }, (_, i) => (i < 200 - slow ? 1 : slowMs));
  expect(checkLogDisk(times(1, 900)));
  expect(checkLogDisk(times(3, 101)), /^warning.*p99 101 ms/);
  expect(checkLogDisk(times(101, 11)), /^warning.*p50 11 ms/);
});

test('a disk that fills up is reported unless a purge comes first', () => {
  const rooms = [100, 20, 3].map((hours) => ({
    directory: 'data',
    freeBytes: hours * 1e9,
    bytesPerHour: 1e9,
  }));
  expect(checkRoom(rooms, defaultReplicaConfig), /^warning.*: 20 h/, /^critical.*: 3 h/);
  const snapshot = { ...defaultReplicaConfig.snapshot, purgeIntervalMs: 7_200_000 };
  expect(checkRoom(rooms, { ...defaultReplicaConfig, snapshot }), /^critical.*: 3 h/);
});

test('an ensemble needs exactly one leader, and a new epoch is no lag', () => {
  expect(checkEnsemble(surveyOf({ zxid: 2 ** 33 }, {})));
  expect(checkEnsemble(surveyOf({ zxid: 20_001 }, {})), /server.2.*20,000 transactions behind/);
  expect(checkEnsemble(surveyOf({}, { state: 'standalone' })), /^critical.*all accept writes/);
  expect(checkEnsemble(surveyOf({ state: 'read-only' })), /no leader/, /^critical/);
});

test("a follower's quorum port may refuse connections, but must not drop them", () => {
  const port = (failure: string) => ({
    ports: [{ kind: 'quorum', address: 'zk:1', failure } as const],
  });
  const survey = surveyOf(port('ECONNREFUSED'), port('ECONNREFUSED'), port('ETIMEDOUT'));
  expect(checkEnsemble(survey), /quorum port of server.1/, /quorum port of server.3/);
});

test('only a member that refuses connections is to be started, and TLS is advised once', () => {
  const remedyOf = (failure: string, election: string | null, usesTls: boolean) => {
    const ports = [{ kind: 'election', address: 'zk:2', failure: election } as const];
    const survey = surveyOf({}, { state: 'unreachable', failure, ports });
    return checkEnsemble({ ...survey, usesTls })
      .flatMap(({ remedy }) => remedy ?? [])
      .join(' ');
  };
  assert.match(remedyOf('ECONNREFUSED', 'ECONNREFUSED', true), /^Its log says why .* start it/);
  for (const election of [null, 'ETIMEDOUT']) {
    assert.match(remedyOf('there is no answer', election, false), /a process that hangs/);
    assert.doesNotMatch(remedyOf('there is no answer', election, false), /start|TLS/i);
  }
  for (const failure of ['ECONNREFUSED', 'ECONNRESET']) {
    assert.match(remedyOf(failure, null, false), /TLS needs --client-configuration/);
    assert.doesNotMatch(remedyOf(failure, null, true), /start|TLS/i);
  }
});

test('wrong ids, differing lines and an even number of voters are named', () => {
  const { quorum } = surveyOf({}, {}, {});
  const survey = surveyOf({ conf: 'tickTime=1' }, { conf: 'tickTime=2', claimedId: 1, quorum });
  expect(
    checkConfiguration(survey, null),
    /^critical server.2.*myid 1/,
    /^critical.*server.3 is a member there/,
    /tickTime is 1 on server.1, 2 on server.2/,
    /2 voters/,
  );
});

test('a check that lacks its four-letter word says how to allow it, if the member serves', () => {
  const [down] = lacksWord([{ name: 'server.1', state: 'unreachable' }], 'hash');
  assert.equal(down?.remedy, 'Repeat this when they serve.');
  assert.match(
    lacksWord([{ name: 'server.1', state: 'follower' }], 'hash')[0]?.remedy ?? '',
    /^Add hash to 4lw\.commands\.whitelist in the zoo\.cfg of each, and restart/,
  );
});

test('the odd member is the one outside the majority, even if it leads', () => {
  const check = (...trees: string[]) => {
    const members = trees.map((text) => ({ digests: new Map(text.split('').entries()) }));
    return checkAgreement(surveyOf(...members).members);
  };
  expect(check('abc', 'ab', 'abc'));
  expect(
    check('axy', 'ab', 'abc'),
    /^critical the tree of server.1 differs from the majority at 0x1/,
  );
  expect(check('a', 'x'), /^critical.*without a majority/);
  expect(check('a', ''), /^skipped/);
});

test('a slow answer does not make a clock wrong', () => {
  const clocks = [400, 5].map((errorMs) => ({ clock: { aheadMs: -800, errorMs } }));
  expect(checkClocks(surveyOf(...clocks).members), /server.2 is 800 ± 5 ms behind/);
  const measured = (errorMs: number) =>
    checkClocks(surveyOf({ clock: { aheadMs: 303, errorMs } }).members)[0]?.measured;
  assert.equal(measured(4), 'all within 307 ms of this machine');
  assert.match(measured(304) ?? '', /^no offset over 500 ms is certain.* 303 ± 304 ms$/);
});

test('a counter is reported by its share, or by the date of its end', () => {
  expect(
    checkNumbers({ own: notAsked }, tree, dayMs * 1.1),
    /^warning.*\/queue: 50.0 %.*1970-01-06/,
  );
  const late = { ...tree, zxid: Number.MAX_SAFE_INTEGER };
  expect(
    checkNumbers({ own: notAsked }, late, 99 * dayMs),
    /^warning the zxid/,
    /^critical the epoch/,
  );
});

test('values and lists over half of jute.maxbuffer are named', () => {
  expect(checkSizes(tree, 1900));
  expect(checkSizes(tree, 1000), /^warning.*\/value/, /^warning.*\/list/);
});

test('an expiry of the last hour counts once, with the evidence of its own member', () => {
  const end = {
    id: '0x1',
    endedAtMs: dayMs,
    timeoutMs: 9000,
    stalledMs: 0,
    wasConnected: false,
    disconnection: null,
  };
  const ends = [
    end,
    { ...end, wasConnected: true },
    { ...end, id: '0x2' },
    { ...end, id: '0x3', endedAtMs: 0 },
  ];
  expect(checkSessions(ends, dayMs), /1 session .* silent/, /1 session .* other members/);
});

test('a backup is reported for its age, spool, gaps, store and last drill', () => {
  const nowMs = 3 * dayMs;
  const status: ArchiverStatus = {
    state: 'archiving',
    problem: null,
    updatedMs: nowMs,
    storedZxid: 1,
    completeMs: nowMs,
    spoolBytes: 0,
    isSpoolFull: false,
  };
  const range = (from: number, through: number) => ({
    fromZxid: asZxid(from),
    throughZxid: asZxid(through),
    fullBackups: [{ zxid: asZxid(from), drilled: true, createdMs: 0 }],
  });
  const check = (change: Partial<ArchiverStatus>, ranges = [range(1, 1)]) =>
    checkBackup(
      { store: '/store', keyFile: null, status: { ...status, ...change }, ranges },
      nowMs,
    );
  expect(check({ completeMs: nowMs - 59_000 }));
  expect(check({ completeMs: nowMs - 60_000 }), /^warning the backup is/);
  expect(check({ completeMs: 0, updatedMs: 0 }), /^critical the archiver last ran/);
  expect(check({ state: 'spooling', isSpoolFull: true }), /^critical.*full spool/);
  assert.ok(!JSON.stringify(check({ state: 'spooling' })).includes('writable'));
  expect(
    check({}, [range(1, 2), range(5, 6)]),
    /gap between 0x2 and 0x5/,
    /last full backup with a restore test/,
  );
  expect(
    checkBackup(
      { store: '/store', keyFile: null, status, ranges: [range(1, 1)], lostAfterZxid: 1 },
      nowMs,
    ),
    /^critical the store ends at 0x1/,
  );
  expect(
    checkBackup({ store: '/store', keyFile: null, status, ranges: new Error('Denied.') }, nowMs),
    /^critical Denied$/,
  );
});

test("the remedies for a backup name the key, and a failed drill's reason", () => {
  const text = (backup: Parameters<typeof checkBackup>[0]) =>
    JSON.stringify(checkBackup(backup, 0));
  const joined = { store: '/store', keyFile: null, status: null, ranges: [] };
  assert.match(text(null), /meerkat backup enable.* add backup.store=/);
  assert.match(text(joined), /written no status.*Set backup.store.*backup run/);
  assert.doesNotMatch(text({ ...joined, isSupervised: true }), /backup run/);
  const status = { drill: { line: 1, endedMs: 0, problem: 'Damage.' } } as BackupStatus;
  assert.match(
    text({ ...joined, status }),
    /critical","measured":"the last restore test failed.*Damage\./,
  );
});

test('an open root, all words and plain ports beyond loopback are reported', () => {
  const configOf = (keys: Record<string, string>) =>
    readConfigurationArguments(['2181', 'data'], {}, keys).config;
  const readOnly = [{ perms: Perms.read, id: anyoneIdUnsafe }];
  expect(checkSecurity(configOf({ clientPortAddress: '127.0.0.1' }), readOnly));
  const open = configOf({ 'admin.enableServer': 'true', '4lw.commands.whitelist': 'srvr, *' });
  expect(checkSecurity(open, openAclUnsafe), /clientPort/, /admin server/, /four-letter/, /create/);
});

test("a store on the disk of the member's data is a warning, except on one machine", () => {
  const status = { isOnDataDisk: true } as BackupStatus;
  const backup = { store: '/store', keyFile: null, status, ranges: null };
  const findings = [false, true].map((isOneMachine) =>
    checkBackup({ ...backup, isOneMachine }, 0).at(-1),
  );
  assert.deepEqual(
    findings.map((finding) => finding?.level),
    ['warning', 'ok'],
  );
  for (const finding of findings) assert.match(finding?.measured ?? '', /same file system/);
});

test('lines are reported if Curator would take only some members from them', () => {
  const check = (...ends: string[]) => {
    const quorum = parseQuorumConfig(
      ends.map((end, i) => `server.${i + 1}=zk${i}:1:2${end}`).join('\n'),
    );
    return checkConfiguration(surveyOf({}, { quorum }, {}), []);
  };
  expect(check('', ';;2281', ''));
  expect(check(';2181', ';zk1:2181', ';[::]:2181;2281'));
  expect(check('', ';;2281', ';2181'), /^warning Curator does not find server.1, server.2:/);
  expect(check(';2181', ';2181', ';127.0.0.1:2181'), /^warning Curator does not find server.3:/);
});

/** The findings as the doctor shows them beside a health, which has only the parts that matter. */
async function beside(health: object, findings: Finding[]): Promise<Finding[]> {
  const { check } = followingHealth(health as Cluster, { check: () => findings });
  return (await check?.()) ?? [];
}

test("a member that is down, waits or lags has the server's level", async () => {
  const check = (level: string, state: string, change: Partial<SurveyedMember>) =>
    beside(
      { health: { level }, members: [{ id: '2', state }] },
      checkEnsemble(surveyOf({ zxid: 20_001 }, change), true),
    );
  const down = { state: 'unreachable' } as const;
  expect(await check('critical', 'unreachable', down), /^critical server.2 does not answer/);
  expect(await check('warning', 'looking', { waitText: 'Waiting' }), /^warning .* has no leader/);
  expect(await check('ok', 'follower', {}));
  expect(await check('ok', 'follower', down), /^warning server.2 does not answer/);
  expect(await check('ok', 'unknown', {}), /^warning .* behind/);
});

test("the backup's age and restore test have the server's level, but not its lost end", async () => {
  const drill = { line: 1, endedMs: 0, problem: 'Damage.' };
  const status = { updatedMs: 0, completeMs: 0, drill } as BackupStatus;
  const backup = { store: '/store', keyFile: null, status, ranges: [], lostAfterZxid: 1 };
  const findings = checkBackup(backup, dayMs);
  const shown = await beside({ backup: { level: 'ok' } }, findings);
  expect(shown, /^critical the store ends/);
  assert.deepEqual(
    shown.map(({ measured, remedy }) => [measured, remedy]),
    findings.map(({ measured, remedy }) => [measured, remedy]),
  );
  expect(await beside({}, findings), /^critical the archiver/, /store ends/, /^critical.*failed/);
});

test('the doctor gives no remedy for a child list that the server has accepted', async () => {
  const remedyAt = async (level: string) =>
    (await beside({ limits: [{ kind: 'childList', level }] }, checkSizes(tree, 1000)))[1]?.remedy;
  assert.equal(await remedyAt('ok'), null);
  assert.match((await remedyAt('warning')) ?? '', /^Split it/);
});

test("the child list and the zxid counter have the server's level, if it has one", async () => {
  const limits = [
    { kind: 'childList', level: 'ok' },
    { kind: 'epoch', level: 'critical' },
  ];
  expect(await beside({ limits }, checkSizes(tree, 1000)), /^warning.*\/value/);
  expect(await beside({ limits: [] }, checkSizes(tree, 1000)), /value/, /^warning.*\/list/);
  const numbers = checkNumbers({ own: notAsked }, { ...tree, zxid: 2 ** 32 - 1 }, 99 * dayMs);
  expect(await beside({ limits }, numbers), /^critical the zxid counter/);
});
