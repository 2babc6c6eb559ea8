/**
 * Decides what a server does with its files. **A start gathers facts (`start-facts.ts`),
 * `chooseRow` picks the first row that applies, and only then do files change (`start.ts`).** No
 * function here reads a disk. After a crash in any action, the next start has the same result.
 *
 * ```text
 *       The server finds                                           and
 *  1.1  a missing directory, misplaced files, or a later format    stops
 *  1.2  a leader's snapshot that was being adopted                 finishes that, and looks again
 *  1.3  as a member, the decision of `discard-data`                sets all aside, and looks again
 *  1.4  an `accept-loss` that has shown another loss or tree       withdraws it, and looks again
 *
 *       The files are refused if                                   `accept-loss` takes
 *  2.1  they are a member's, and the server is standalone          the tree
 *  2.2  all snapshots and logs are gone                            nothing
 *  2.3  the two directories belong to different histories          a salvage of the snapshots
 *  2.4  no snapshot and logs lead to the end without a gap         a salvage
 *  2.5  they are a member's, and `historyId` is damaged            the tree
 *  2.6  `dataLogDir` is new, or not the one of the last start      the tree
 *  2.7  they end before their chain                                the tree
 *  2.8  the open log was padded, and ends within a record          the tree
 *  2.9  a separate `dataLogDir` ends before the snapshot           the tree
 *  2.10 they lack a zxid that `historyId` has recorded             the tree
 *  2.11 the tree differs from the digests in the log               the tree
 *  2.12 they have had a chain, and it is gone                      the tree
 *
 *       The files                                                  and the server
 *  3.1  are refused, and a salvage is accepted                     writes it, and looks again
 *  3.2  are refused, and their tree is accepted                    records that, and opens them
 *  3.3  are none, and nothing says that this is intended           has no database
 *  3.4  are none                                                   creates a database
 *  3.5  have wrong digests and a right tree (`wrong-digests.ts`)   records that, and opens them
 *  3.6  are complete                                               opens them
 * ```
 *
 * A refusal changes no file. A standalone server then stops, and a member has no vote until a
 * leader has sent its snapshot. A *salvage* is one snapshot of all that can be read. To open files,
 * a server cuts a torn end, syncs them, and records their chain.
 *
 * Rows 2.6 to 2.9 read the chain. `without-chain.ts` has the evidence for files that have none.
 */
import { assert, asZxid, counterOf, formatZxid } from '@meerkat/protocol';
import type { ReplicaConfig } from '../base/replica-config.ts';
import {
  areMixed,
  chainEnd,
  chainFile,
  historyIdFile,
  isAcceptable,
  isOfMember,
  judgeStep,
  logFileName,
  logsBetween,
  lossCommand,
  needsSalvage,
  type RecoveryReport,
  StorageError,
} from '../storage/index.ts';
import type { FileFacts, RecordFacts, StartFacts } from './start-facts.ts';

/** A row of the table, and the facts that its action needs. */
export type StartRow =
  | { readonly action: 'finishAdoption' | 'discard' | 'withdraw' }
  | { readonly action: 'refuse'; readonly fault: StorageError }
  | { readonly action: 'salvage'; readonly fault: StorageError; readonly facts: FileFacts }
  | OpeningRow;

/** Rows 3.2 to 3.6. */
export interface OpeningRow {
  readonly action: 'open';
  readonly number: string;
  readonly facts: FileFacts;
  readonly report: RecoveryReport;
  /** The accepted faults of rows 2.1, and 2.5 to 2.12. */
  readonly ofMember: StorageError | null;
  readonly fault: StorageError | null;
}

/** Applies the table. */
export function chooseRow(facts: StartFacts): StartRow {
  if (facts instanceof StorageError) return { action: 'refuse', fault: facts.inRow('1.1') };
  if (facts === 'adopting') return { action: 'finishAdoption' };
  if (facts === 'discarded') return { action: 'discard' };
  const [ofMember, fault] = [memberFault(facts), fileFault(facts)];
  const faults = [ofMember, fault].filter((each) => each !== null);
  if (exceedsShownLoss(faults, facts)) return { action: 'withdraw' };
  const refused = faults.find((each) => !isAccepted(each, facts));
  if (refused) return { action: 'refuse', fault: refused };
  if (fault !== null && needsSalvage(fault)) return { action: 'salvage', fault, facts };
  const report = facts.recovery;
  assert(!(report instanceof StorageError), 'only a salvage accepts files without a tree');
  const number = (fault ?? ofMember) === null ? trustedRow(facts, report) : '3.2';
  return { action: 'open', number, facts, report, ofMember, fault };
}

function trustedRow({ digests }: FileFacts, { lastZxid, fresh }: RecoveryReport): string {
  if (lastZxid < 0) return '3.3';
  if (fresh) return '3.4';
  return digests === null ? '3.6' : '3.5';
}

/**
 * A crash during rows 3.1 and 3.2 leaves the same tree with fewer faults, which stays covered. That
 * can uncover a lost chain, which puts only the end in doubt, and each decision gives that up.
 */
function exceedsShownLoss(faults: readonly StorageError[], facts: FileFacts): boolean {
  const { acceptance: shown, tree } = facts;
  if (shown === null || typeof shown === 'string') return false;
  const shownGaps = new Set(shown.gaps.map(String));
  return (
    tree?.lastZxid !== shown.lastZxid ||
    tree.gaps.some((gap) => !shownGaps.has(String(gap))) ||
    faults.some(({ kind }) => kind !== 'chainLost' && !shown.faults.includes(kind))
  );
}

/** Only an operator accepts a salvage, which cannot be withdrawn, or the end of an ensemble. */
function isAccepted(fault: StorageError, { acceptance }: FileFacts): boolean {
  if (acceptance === null) return false;
  if (needsSalvage(fault) || fault.kind === 'filesOfMember') return acceptance !== 'automatic';
  return isAcceptable(fault);
}

/**
 * Applies row 2.1. With a zoo.cfg that has lost its `server.N` lines, the server would grant the
 * locks that its ensemble grants too.
 */
export function memberFault(facts: RecordFacts): StorageError | null {
  const { config, record, laterEpoch, directories } = facts;
  if (config.ensemble !== null || !facts.hasData || facts.isJustRestored) return null;
  const { lists, aloneZxid } = record;
  const wasOnlyVoter = lists.length > 0 && lists.every(({ voters }) => voters.length <= 1);
  // The record says nothing about the epochs in which ZooKeeper has used the files.
  if (laterEpoch === null && (!isOfMember(record) || aloneZxid >= 0 || wasOnlyVoter)) return null;
  return new StorageError(
    'filesOfMember',
    { file: directories.snapshots, row: '2.1' },
    'These are the files of a member of an ensemble, but zoo.cfg has fewer than two server.N lines',
    'Put the lines back. Only if the other members are gone for good, or this is a copy for a ' +
      `test, run ${lossCommand('accept', config)}: beside its ensemble, a standalone server grants ` +
      'the same locks again.',
  );
}

/** Applies the other rows of refusals. */
export function fileFault(facts: FileFacts): StorageError | null {
  const { recovery, config } = facts;
  if (!facts.hasData) return lostDatabase(facts);
  if (recovery instanceof StorageError) {
    if (!needsSalvage(recovery)) return recovery.inRow('2.4');
    return (
      mixture(facts) ?? recovery.inRow('2.4', remedyOf(config, `${recovery.remedy} ${hotCopy}`))
    );
  }
  if (recovery.files.length === 0) return facts.isChainLost ? lostDatabase(facts) : null;
  return (
    mixture(facts) ??
    damagedHistoryId(facts) ??
    movedLogs(facts) ??
    missingEnd(facts, recovery) ??
    shortenedLog(facts, recovery) ??
    outdatedLogs(facts, recovery) ??
    missingZxid(facts) ??
    wrongTree(facts, recovery) ??
    lostChain(facts)
  );
}

function lostDatabase(facts: FileFacts): StorageError | null {
  const { config, record, directories } = facts;
  const isMember = config.ensemble !== null;
  const hadData = facts.hadLogs || facts.isChainLost || (isMember && record.epoch > 0);
  if (facts.isInitialized || !hadData) return null;
  return new StorageError(
    'databaseMissing',
    { file: directories.snapshots, row: '2.2' },
    `The snapshots and logs of this ${isMember ? 'member' : 'server'} are gone`,
    isMember
      ? 'Check dataDir and its volume. If the other voters are a quorum, the member takes the data ' +
          'of its leader. If no voter has data, restore a backup, or begin with an empty tree: run ' +
          `${lossCommand('discard', config)}, and the same on the others.`
      : 'Check dataDir and its volume, or restore a backup. To begin with an empty tree, create the ' +
          `empty file ${config.dataDir}/initialize.`,
  );
}

function mixture({ ofSnapshots, ofLogs, directories, config }: FileFacts): StorageError | null {
  if (!areMixed(ofSnapshots, ofLogs)) return null;
  return new StorageError(
    'historiesMixed',
    { file: `${directories.logs}/${historyIdFile}`, row: '2.3' },
    `The logs belong to history ${ofLogs?.id}, but the snapshots to history ${ofSnapshots?.id}`,
    remedyOf(config, 'Check dataDir and dataLogDir, and which volumes are mounted there.'),
  );
}

/** Without that file, the files of a member would pass for ZooKeeper's, which may vote. */
function damagedHistoryId({ damagedRecordFile, hasEpoch, config }: FileFacts): StorageError | null {
  if (damagedRecordFile === null || (config.ensemble === null && !hasEpoch)) return null;
  const command = lossCommand('accept', config);
  return new StorageError(
    'historyIdDamaged',
    { file: damagedRecordFile, row: '2.5' },
    `The file ${historyIdFile} is damaged, so the history of the data is unknown`,
    config.ensemble === null
      ? `These are the files of a member. To use them outside of its ensemble, run ${command}.`
      : 'Meerkat takes the data of its leader instead, if the other voters are a quorum. Only if no ' +
          `voter has an intact file, run ${command}.`,
  );
}

function movedLogs(facts: FileFacts): StorageError | null {
  const { formerDirectory: former, ofSnapshots, ofLogs, hasLogs } = facts;
  if (former !== null && former !== facts.config.dataLogDir) {
    const what = `The logs were last written to dataLogDir=${former}, and this directory lacks them`;
    const repair = 'Put that line back into zoo.cfg, or move all files of its version-2 here.';
    return logsMissing('2.6', facts, what, repair);
  }
  if (former === null && (ofSnapshots === null || ofLogs !== null || hasLogs)) return null;
  const what = 'The directory of the logs is new, but that of the snapshots is not';
  return logsMissing('2.6', facts, what);
}

/** The replay has compared all before the end with the chain. */
function missingEnd(facts: FileFacts, report: RecoveryReport): StorageError | null {
  const { chain, lastZxid, replay } = report;
  if (chain === null) return null;
  const isShort = judgeStep(chain, lastZxid, Number.POSITIVE_INFINITY) === 'gap';
  const [log] = logsBetween(chain, lastZxid);
  const isRead = replay?.logs.some(({ firstZxid }) => firstZxid === log?.firstZxid) === true;
  if (!isShort && (log === undefined || isRead)) return null;
  const end = `${formatZxid(chainEnd(chain))}${chain.isOpen ? ' or later' : ''}`;
  const what =
    log === undefined || lastZxid < chain.startZxid
      ? `The snapshot at ${formatZxid(chain.startZxid)} is missing`
      : `The log ${logFileName(asZxid(log.firstZxid))} is ${isRead ? 'cut short' : 'missing or empty'}`;
  const extent = isShort
    ? `the files end at ${formatZxid(lastZxid)}, but have reached ${end}`
    : `it may have had transactions after ${formatZxid(lastZxid)}`;
  return logsMissing('2.7', facts, `${what}: ${extent}`, repairOfEnd);
}

/** A log that ends with a whole record is no evidence: every server cuts its logs like that. */
function shortenedLog(facts: FileFacts, { chain, replay }: RecoveryReport): StorageError | null {
  const [recorded, read] = [chain?.logs.at(-1), replay?.logs.at(-1)];
  if (!chain?.isOpen || !recorded?.isPadded) return null;
  if (read?.firstZxid !== recorded.firstZxid || !read.endsInRecord) return null;
  const what = `The log ${logFileName(asZxid(read.firstZxid))} is cut short: it lacks its padding, and ends within the transaction after ${formatZxid(read.lastZxid)}`;
  return logsMissing('2.8', facts, what, repairOfEnd);
}

/**
 * A server names its snapshot only when its logs have reached it. The start of an epoch is in no
 * log. Neither is a leader's snapshot, so the chain is ahead of `dataDir` until it starts there.
 */
function outdatedLogs(facts: FileFacts, report: RecoveryReport): StorageError | null {
  const { chain, snapshot, replay, directories } = report;
  if (chain === null || snapshot === null || facts.isChainAhead) return null;
  if (directories.logs === directories.snapshots) return null;
  const endZxid = Math.max(chainEnd(chain), replay?.logs.at(-1)?.lastZxid ?? 0);
  if (endZxid === 0 || endZxid >= snapshot.zxid || counterOf(snapshot.zxid) === 0) return null;
  const what = `The logs are an older copy: they end at ${formatZxid(endZxid)}, before the snapshot at ${formatZxid(snapshot.zxid)}`;
  return logsMissing('2.9', facts, what, repairOfEnd);
}

function missingZxid({ missingZxid: zxid, directories, config }: FileFacts): StorageError | null {
  if (zxid === null) return null;
  return new StorageError(
    'zxidMissing',
    { file: directories.logs, row: '2.10' },
    `The files have had transaction ${formatZxid(zxid)}, but it is gone`,
    remedyOf(config, repairOfLogs),
  );
}

function wrongTree({ digests, config }: FileFacts, report: RecoveryReport): StorageError | null {
  if (digests === null || digests.areWrong) return null;
  return new StorageError(
    'digestMismatch',
    { file: report.files.at(-1) ?? report.directories.logs, row: '2.11' },
    `The tree differs from the digests in the log since ${formatZxid(digests.firstZxid)}: ` +
      'transactions before it are missing, or the snapshot is wrong',
    remedyOf(config, 'Put the missing log back, or restore a backup.'),
  );
}

/** This row is the last, because it only suspects a loss, and the others name one. */
function lostChain(facts: FileFacts): StorageError | null {
  if (!facts.isChainLost) return null;
  return new StorageError(
    'chainLost',
    { file: facts.directories.logs, row: '2.12' },
    `The file ${chainFile} is missing or damaged, so the newest logs may be missing too`,
    remedyOf(facts.config, 'Put that file and any missing logs back.'),
  );
}

const repairOfLogs = 'Check dataLogDir and its volume, or put the missing logs back.';
const hotCopy = 'A copy that was made while the server ran can look like this too.';
const repairOfEnd = `${repairOfLogs} ${hotCopy}`;

function logsMissing(
  row: string,
  { config, directories }: FileFacts,
  what: string,
  repair = repairOfLogs,
): StorageError {
  const place = { file: directories.logs, row };
  return new StorageError('logsMissing', place, what, remedyOf(config, repair));
}

function remedyOf(config: ReplicaConfig, repair: string): string {
  const command = lossCommand('accept', config);
  const accept = `run ${command}. With --dry-run, it only says which transactions it gives up.`;
  if (config.ensemble === null) return `${repair} To continue with what is left, ${accept}`;
  return (
    'If the other voters are a quorum, Meerkat takes the data of its leader instead; ZooKeeper may ' +
    `serve these files as they are. ${repair} Only if no member has better files, ${accept}`
  );
}

/** Returns the error of row 3.3 for a standalone server, which has no leader to get data from. */
export function databaseMissing({ directories }: RecoveryReport): StorageError {
  return new StorageError(
    'databaseMissing',
    { file: directories.snapshots, row: '3.3' },
    'There is no database, and db.autocreate is false',
    'Restore the data. For a new database, create an empty file named initialize beside version-2, as ' +
      'zkServer-initialize.sh does.',
  );
}
