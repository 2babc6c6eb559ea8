import { existsSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ArchiveError } from '@meerkat/archive';
import {
  type AcceptedTree,
  dataDirectoriesOf,
  lossMarkerPath,
  lossText,
  memberFilesError,
  needsSalvage,
  type ReplicaConfig,
  readCurrentEpoch,
  readHistoryId,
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
import { readConfigurationInForce } from '../machine/configuration-in-force.ts';
import { ownerOfMember, readAsMember } from '../machine/member-owner.ts';
import { findOwnServer } from '../machine/running-members.ts';
import { asUser } from '../machine/service-user.ts';
import { type BackupEnd, readBackupEnd } from './backup/backup-end.ts';
import { LocalMember } from './backup/local-member.ts';
import { probeDataFiles, probeSalvage } from './files/data-files.ts';
import { storeCommand } from './store-commands.ts';

const lostRulesNote =
  'Note: lost writes may have removed or confined a user. Afterwards, check meerkat rules, and run meerkat folder update if you have an ensemble folder.';

const laterWritesNote =
  'The others may get later writes until then, so this counts only once all voters run. If one is gone for good, start this member, and run the command again.';

/** The time for a running server to take a decision. It looks for one every second. */
const decisionTimeoutMs = 10_000;

/** The server that a decision is for. */
interface Target {
  readonly file: string;
  readonly isDirectory: boolean;
  readonly config: ServerConfig;
  /** Null also if the operator gives up its writes. */
  readonly backup: BackupEnd | null;
}

/** The tree that a server would have after `accept-loss`, and why it refuses its files now. */
interface Rehearsal {
  readonly tree: AcceptedTree;
  readonly doubt: StorageError | null;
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
  const isDirectory = statSync(file, { throwIfNoEntry: false })?.isDirectory() === true;
  if (isDirectory && existsSync(`${file}/myid`)) {
    throw new Error(
      `${cannotText(isDiscard)}: ${file} belongs to a member. Pass its zoo.cfg. For a standalone server without one, remove ${file}/myid first.`,
    );
  }
  const { config } = isDirectory
    ? readAsMember(file, () => readConfigurationArguments(['0', file], process.env))
    : readBesideFile(resolve(file));
  const owner = ownerOfMember(file) ?? ownerOfMember(config.replica.dataDir);
  // The store is read first: the files of a server that serves are then never behind it.
  const backup = isDiscard || despiteBackup ? null : await readBackupEnd(config, owner);
  return asUser(owner, () => decide({ file, isDirectory, config, backup }, isDiscard, change));
}

function cannotText(isDiscard: boolean): string {
  return isDiscard ? 'Cannot discard the data' : 'Cannot accept a loss';
}

async function decide(
  target: Target,
  isDiscard: boolean,
  change: Change,
): Promise<{ effect: string; atNextStart: boolean }> {
  const { file, isDirectory, config } = target;
  const path = resolve(file);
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
  const isNew = !existsSync(marker);
  if (loss === null) writeFileSync(marker, '');
  else accept(replica, loss);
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
  change.mark();
  change.print(`Now ${effect}. Follow it with ${doctor}.`);
  return result;
}

/** Binds the decision to the loss that this command has shown. */
function accept(replica: ReplicaConfig, { tree, doubt }: Rehearsal): void {
  const disk = new NodeDisk();
  const faults = new Set(
    [memberFilesError(disk, replica), doubt].flatMap((each) => each?.kind ?? []),
  );
  writeAcceptance(disk, replica.dataDir, { faults: [...faults], ...tree, decidedMs: Date.now() });
  printNote(lostRulesNote);
}

/** A restore is then the smaller loss. A store that cannot be read may have the writes. */
function refuseIfBackupHasMore(target: Target, { tree, doubt }: Rehearsal): void {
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
  const hasGaps = tree.gaps.length > 0 || doubt?.kind === 'digestMismatch';
  const isAhead = end.zxid > tree.lastZxid || (end.zxid === tree.lastZxid && hasGaps);
  if (!isAhead || (isEntered && doubt === null)) return;
  const words = ['restore', isDirectory ? '<zoo.cfg>' : file];
  const restore = storeCommand(words, { at: 'latest', source: store }, keyFile);
  const elsewhere = config.replica.ensemble
    ? 'If another member has them, run this command there. '
    : '';
  throw new Error(
    `Cannot accept a loss: the backup in ${store} reaches ${formatZxid(end.zxid)}, and has writes that the tree at ${formatZxid(tree.lastZxid)} lacks. ` +
      `${elsewhere}To keep them, stop all servers, and begin a restore with \`${restore}\`. To give them up, ${override}`,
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
  if (fault !== null && needsSalvage(fault)) return { tree: probeSalvage(replica), doubt: fault };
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
  return { tree: { lastZxid: recovery.lastZxid, gaps: [] }, doubt };
}
