import assert from 'node:assert/strict';
import { test } from 'node:test';
import { reasonText } from './reason-texts.ts';

test('a failure to listen names the address, the system error and the remedy', () => {
  const address = { purpose: 'election', host: 'zk1', port: 3888 } as const;
  const textOf = (cause: string): string => reasonText({ code: 'listenFailed', ...address, cause });
  assert.equal(
    textOf('EADDRINUSE'),
    'Cannot listen for election messages on zk1:3888: EADDRINUSE, another process uses the port; stop it, or change the port in the server.N line on every server',
  );
  assert.match(textOf('EADDRNOTAVAIL'), /correct this server's server\.N line or its myid/);
  assert.match(textOf('ENOTFOUND'), /the host name cannot be resolved/);
  assert.equal(textOf('EFAULT'), 'Cannot listen for election messages on zk1:3888: EFAULT');
});

test('a full disk during synchronisation is reported with its remedy', () => {
  const cause = 'Cannot write /data/version-2/log.1: ENOSPC';
  const text = reasonText({ code: 'historyNotWritten', cause });
  assert.match(text, /^the transactions of the leader could not be written to disk: .*free space/);
});

test('a commit without a proposal and a commit in the wrong order have different texts', () => {
  const textOf = (oldestZxid: number): string =>
    reasonText({ code: 'commitUnexpected', zxid: 0x100000002, oldestZxid });
  assert.match(textOf(-1), /^the leader committed 0x100000002, which it had not proposed\. /);
  assert.match(
    textOf(0x100000001),
    /^the leader committed 0x100000002 before the older 0x100000001\. /,
  );
});

type Reason = Parameters<typeof reasonText>[0];

const check = /\. (If it happens again, c|C)heck /;
const report = /\. If only members use the quorum ports, report this/;

/** The remedy in the text of each reason; null if the operator has nothing to do. */
const remedies: Record<Reason['code'], RegExp | null> = {
  leaderUnreachable: /open the first port/,
  leaderDisconnected: /read the log of that server/,
  leaderSilent: check,
  leaderSilentToQuorum: check,
  leaderTooSlow: check,
  snapshotTooLarge: check,
  quorumLost: check,
  epochTimeout: check,
  syncTimeout: check,
  diskStuck: check,
  epochOutdated: check,
  historyLost: check,
  treeDifferent: check,
  packetMalformed: report,
  packetUnexpected: report,
  epochInvalid: report,
  syncInvalid: report,
  proposalsMissing: report,
  commitUnexpected: report,
  commitsMissing: report,
  configurationInvalid: report,
  epochsExhausted: /into a new ensemble/,
  historyNotWritten: /give the user of the server permission/,
  storageFailed: /give the user of the server permission/,
  listenFailed: /choose one above 1023/,
  historyDamaged: null,
  historyDifferent: null,
  snapshotNeeded: null,
  truncateFailed: null,
  membersChanged: null,
  handedOver: null,
  steppedDown: null,
  followerPreferred: null,
  lossAccepted: null,
  voterLooking: null,
  voterAhead: null,
  laterEpoch: null,
  resigned: null,
  zxidsExhausted: null,
};

test('each reason for which an operator has to act says what to do', () => {
  const fields = { cause: 'EACCES', zxid: 3, lastZxid: 1, oldestZxid: 2 };
  for (const [code, remedy] of Object.entries(remedies)) {
    if (remedy !== null) assert.match(reasonText({ ...fields, code } as Reason), remedy, code);
  }
});
