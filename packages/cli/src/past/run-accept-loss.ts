import { existsSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { ArchiveError } from '@meerkat/archive';
import {
  type AcceptedTree,
  dataDirectoriesOf,
  lossMarkerPath,
  lossText,
  memberFilesError,
  needsSalvage,
  type ReplicaConfig,
  readAcceptance,
  readCurrentEpoch,
  readHistoryId,
  readHistoryRecord,
  StorageError,
  writeAcceptance,
} from '@meerkat/engine';
import { counterOf, epochOf, formatZxid } from '@meerkat/protocol';
import { NodeDisk, readConfigurationArguments, type ServerConfig } from '@meerkat/server';
import type { LoadedConfiguration } from '@meerkat/server/offline';
import { MemoryShortError } from '@meerkat/server/offline';
import type { Change } from '../base/change.ts';
import { commandLine } from '../base/command-line.ts';
import { printNote } from '../base/run-operation.ts';
import { memberFileOr } from '../lookup/this-member.ts';
import { asService } from '../machine/as-service.ts';
import { readConfigurationInForce } from '../machine/configuration-in-force.ts';
import { ownerOfMember, readAsMember } from '../machine/member-owner.ts';
import { findOwnServer, isLeaderless } from '../machine/running-members.ts';
import { asUser } from '../machine/service-user.ts';
import { type BackupEnd, readBackupEnd } from './backup/backup-end.ts';
import { LocalMember } from './backup/local-member.ts';
import { probeDataFiles, probeSalvage } from './files/data-files.ts';
import { storeCommand } from './store-commands.ts';

const lostRulesNote =
  'Note: lost writes may have removed or confined a user. Afterwards, check meerkat rules, and run meerkat folder update if you have an ensemble folder.';

const laterWritesNote =
  'The others may get later writes until then, so this counts only once all voters run. If this member still asks for the command after its start, run it again.';

/** The time for a running server to take a decision. It looks for one every second. */
const decisionTimeoutMs = 10_000;

/** The server that a decision is for. */
interface Target {
  /** The configuration file or data directory, as the operator has named it. */
  readonly file: string;
  /** The absolute path of `file`, because the command may change its working directory. */
  readonly path: string;
  readonly isDirectory: boolean;
  readonly config: ServerConfig;
  /** Null also if the operator gives up its writes. */
  readonly backup: BackupEnd | null;
}

/** The tree that a server would have after `accept-loss`, and why it refuses its files now. */
interface Rehearsal {
  readonly tree: AcceptedTree;
  readonly doubt: StorageError | null;
  /** The tree is known to have all transactions up to this one. */
  readonly completeZxid: number;
}

/**
 * Leaves a decision in the data directory. A running server takes it only while it has no leader;
 * otherwise the decision is withdrawn, so that it cannot apply to a later fault.
 *
 * @returns the fields of `--json`
 */
export async function runAcceptLoss(
  argument: string | undefined,
  isDiscard: boolean,
  change: Change,
  despiteBackup = false,
): Promise<{ effect: string; atNextStart: boolean }> {
  const file = memberFileOr(argument);
  const path = resolve(file);
  const isDirectory = statSync(file, { throwIfNoEntry: false })?.isDirectory() === true;
  if (isDirectory && existsSync(`${file}/myid`)) {
    throw new Error(
      `${cannotText(isDiscard)}: ${file} belongs to a member. Pass its zoo.cfg. For a standalone server without one, remove ${file}/myid first.`,
    );
  }
  const { config } = isDirectory
    ? readAsMember(file, () => readConfigurationArguments(['0', file], process.env))
    : readBesideFile(path);
  const owner = ownerOfMember(path) ?? ownerOfMember(config.replica.dataDir);
  return asService(path, async () => {
    // The store is read first: the files of a server that serves are then never behind it.
    const backup = isDiscard || despiteBackup ? null : await readBackupEnd(config, owner);
    const target = { file, path, isDirectory, config, backup };
    return asUser(owner, () => decide(target, isDiscard, change));
  });
}

function cannotText(isDiscard: boolean): string {
  return isDiscard ? 'Cannot discard the data' : 'Cannot accept a loss';
}

async function decide(
  target: Target,
  isDiscard: boolean,
  change: Change,
): Promise<{ effect: string; atNextStart: boolean }> {
  const { file, path, isDirectory, config } = target;
  const { replica } = config;
  const isRunning = (await findOwnServer(config)) !== null;
  const beganMs = Date.now();
  const loss = isDiscard ? null : rehearseAcceptance(replica, isRunning);
  if (loss !== null) refuseIfBackupHasMore(target, loss);
  const effect = loss === null ? describeDiscard(replica) : describeAcceptance(replica, loss);
  const result = { effect, atNextStart: !isRunning };
  const doctor = isDirectory ? 'the doctor' : `\`${commandLine(['doctor', file])}\``;
  const refusal = new Error(
    `${cannotText(isDiscard)}: the server has a leader, or runs ZooKeeper. ` +
      `Check it with ${doctor}. Nothing was changed.`,
  );
  const marker = lossMarkerPath(resolve(replica.dataDir), isDiscard ? 'discard' : 'accept');
  if (change.isDryRun) {
    if (isRunning && (await hasLeader(path))) throw refusal;
    change.mark();
    change.print(`Without --dry-run, ${isRunning ? '' : 'at its next start, '}${effect}.`);
    return result;
  }
  const isNew =
    loss === null
      ? discard(marker)
      : accept(replica, loss, !isRunning && (await isLeaderless(config)));
  if (!isRunning) {
    if (isNew) change.mark();
    change.print(`At its next start, ${effect}.`);
    if (loss !== null && replica.ensemble !== null) change.print(laterWritesNote);
    change.print(`To withdraw this before, remove ${marker}.`);
    return result;
  }
  // The server may have to load its data again, as this command has.
  const untilMs = Date.now() + decisionTimeoutMs + 3 * (Date.now() - beganMs);
  while (existsSync(marker) && Date.now() < untilMs) await sleep(100);
  if (existsSync(marker)) {
    rmSync(marker, { force: true });
    throw refusal;
  }
  if (loss !== null && isWithdrawn(replica, loss)) {
    throw new Error(
      'Cannot accept a loss: the files have changed since this command has read them, so the server has withdrawn the decision. Run the command again.',
    );
  }
  change.mark();
  change.print(`Now ${effect}. Follow it with ${doctor}.`);
  return result;
}

/** @returns whether that decision was not pending yet */
function discard(marker: string): boolean {
  const isNew = !existsSync(marker);
  writeFileSync(marker, '');
  return isNew;
}

/**
 * Binds the decision to the loss that this command has shown.
 *
 * @returns whether that decision was not pending yet
 */
function accept(
  replica: ReplicaConfig,
  { tree, doubt }: Rehearsal,
  wasLeaderless: boolean,
): boolean {
  const disk = new NodeDisk();
  const faults = new Set(
    [memberFilesError(disk, replica), doubt].flatMap((each) => each?.kind ?? []),
  );
  const shown = { faults: [...faults], ...tree, wasLeaderless, decidedMs: Date.now() };
  const pending = readAcceptance(disk, replica.dataDir);
  writeAcceptance(disk, replica.dataDir, shown);
  printNote(lostRulesNote);
  if (pending === null || typeof pending === 'string') return true;
  return !isDeepStrictEqual({ ...pending, decidedMs: shown.decidedMs }, shown);
}

/** The file of a decision is gone also after row 1.4 of the start, but the files stay refused. */
function isWithdrawn(replica: ReplicaConfig, shown: Rehearsal): boolean {
  const record = readHistoryRecord(new NodeDisk(), dataDirectoriesOf(replica).snapshots);
  if (shown.doubt === null || record?.acceptedZxid === shown.tree.lastZxid) return false;
  // A leader's snapshot may have replaced the files and their record since.
  const { recovery, doubt } = probeDataFiles(replica, true);
  return doubt !== null || recovery instanceof StorageError;
}

/** A restore is then the smaller loss. A store that cannot be read may have the writes. */
function refuseIfBackupHasMore(target: Target, { tree, doubt, completeZxid }: Rehearsal): void {
  const { file, isDirectory, config, backup } = target;
  if (backup === null) return;
  const { store, keyFile, end } = backup;
  const override = `run \`${commandLine(['accept-loss', file, '--despite-backup'])}\`. Nothing was changed.`;
  if (end instanceof Error) {
    throw new Error(
      `Cannot accept a loss: the backup in ${store} may have the lost writes, and cannot be read. ${end.message} Repair that. To go on without it, ${override}`,
    );
  }
  const [disk, { snapshots }] = [new NodeDisk(), dataDirectoriesOf(config.replica)];
  const { id } = readHistoryId(disk, snapshots);
  if (id !== null && end.historyId !== null && id !== end.historyId) return;
  // The start of an epoch is no write, and a member that has entered the epoch has all before it.
  const isEntered =
    counterOf(end.zxid) === 0 && epochOf(end.zxid) <= readCurrentEpoch(disk, snapshots);
  if (end.zxid <= completeZxid || (isEntered && doubt === null)) return;
  const words = ['restore', isDirectory ? '<zoo.cfg>' : file];
  const restore = storeCommand(words, { at: 'latest', source: store }, keyFile);
  const elsewhere = config.replica.ensemble
    ? 'If another member has all writes, run this command there. '
    : '';
  const lacks = `writes that the tree at ${formatZxid(tree.lastZxid)} lacks`;
  const content =
    end.zxid < tree.lastZxid
      ? `may have ${lacks}. A restore loses the writes after ${formatZxid(end.zxid)} instead`
      : `has ${lacks}`;
  throw new Error(
    `Cannot accept a loss: the backup in ${store} reaches ${formatZxid(end.zxid)}, and ${content}. ` +
      `${elsewhere}To keep the writes of the backup, stop all servers, and begin a restore with \`${restore}\`. To give them up, ${override}`,
  );
}

/** False also if the server cannot be asked. */
async function hasLeader(file: string): Promise<boolean> {
  try {
    await new LocalMember(file).archived({ server: null, clientConfiguration: null }).ask();
    return true;
  } catch (error) {
    if (error instanceof ArchiveError) return false;
    throw error;
  }
}

/**
 * A relative `dataDir` starts in the server's working directory, which is unknown here. If there is
 * data beside the zoo.cfg, as after `meerkat init`, the command must not act on another member's.
 */
function readBesideFile(file: string): LoadedConfiguration {
  const current = process.cwd();
  try {
    process.chdir(dirname(file));
    const loaded = readConfigurationInForce(file);
    if (existsSync(`${loaded.config.replica.dataDir}/version-2`)) return loaded;
  } catch {
    // Reading the file again reports the error, if it remains.
  }
  process.chdir(current);
  return readConfigurationInForce(file);
}

function describeDiscard({ ensemble, dataDir, dataLogDir }: ReplicaConfig): string {
  const directories = [...new Set([dataDir, dataLogDir])].map((each) => `${each}/version-2`);
  if (ensemble === null) {
    throw new Error(
      'Cannot discard the data of a standalone server: no other server has a copy. To start with ' +
        `an empty tree, move ${directories.join(' and ')} away.`,
    );
  }
  return `server ${ensemble.myId} sets its files aside, and takes the data of its ensemble`;
}

function describeAcceptance(replica: ReplicaConfig, { tree, doubt }: Rehearsal): string {
  const own = `its tree at ${formatZxid(tree.lastZxid)}`;
  const cost =
    doubt === null ? '' : `, in spite of this: ${doubt.fault}. That gives up ${lossText(tree)}`;
  if (replica.ensemble === null) return `the server continues with ${own}${cost}`;
  const offer = `server ${replica.ensemble.myId} offers ${own} to voters that have lost their data${cost}`;
  if (doubt?.kind !== 'historyIdDamaged') return offer;
  return `${offer}. If a voter has an intact historyId, run the command there too, or it refuses this tree`;
}

/** Refuses files that the server could not serve from. */
function rehearseAcceptance(replica: ReplicaConfig, isRunning: boolean): Rehearsal {
  const { recovery, doubt } = probeDataFiles(replica, isRunning);
  const fault = recovery instanceof StorageError ? recovery : doubt;
  if (fault !== null && needsSalvage(fault)) {
    const tree = probeSalvage(replica);
    return { tree, doubt: fault, completeZxid: tree.gaps[0]?.[0] ?? tree.lastZxid };
  }
  const refusal = (why: string): Error => new Error(`Cannot accept a loss here: ${why}`);
  if (recovery instanceof MemoryShortError)
    throw refusal(`${recovery.message}. Stop the server, and run this again.`);
  if (recovery instanceof Error) throw refusal(`the data cannot be loaded. ${recovery.message}`);
  if (doubt === null && replica.ensemble === null) {
    throw refusal('the data of this standalone server is complete. Nothing was changed.');
  }
  const epoch = readCurrentEpoch(new NodeDisk(), recovery.directories.snapshots);
  if (doubt === null && recovery.lastZxid <= 0 && epoch === 0) {
    throw refusal('this member has no data. Run the command on a voter that has.');
  }
  const { lastZxid, snapshot } = recovery;
  // These faults show a gap, but not its place. The snapshot itself may be the wrong file.
  const hasHiddenGap = doubt?.kind === 'digestMismatch' || doubt?.kind === 'zxidMissing';
  const completeZxid = hasHiddenGap ? (snapshot?.zxid ?? 0) - 1 : lastZxid;
  return { tree: { lastZxid, gaps: [] }, doubt, completeZxid };
}
