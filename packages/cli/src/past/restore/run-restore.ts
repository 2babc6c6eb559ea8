import { existsSync, renameSync, statSync } from 'node:fs';
import { join } from 'node:path';
import {
  ArchiveError,
  joinRestore,
  observePhases,
  planRestore,
  type Repository,
  RestoredLine,
  type StoppedMember,
} from '@meerkat/archive';
import { temporaryFile } from '@meerkat/archive/node';
import { readSideFile } from '@meerkat/engine';
import { formatLine, utf8 } from '@meerkat/protocol';
import { terminalProgress } from '../../base/terminal/progress.ts';
import { readConfigurationInForce } from '../../machine/configuration-in-force.ts';
import { findRunningMember } from '../../machine/running-members.ts';
import { adviceWithoutStore, continueBackup } from '../backup/continue-backup.ts';
import { splitPlace } from '../open-repository.ts';
import { refusingUnverified } from '../unverified.ts';
import { localMember, withLock } from './local-member.ts';
import { findServing, requireOriginal, requireStopped } from './require-original.ts';
import type { RestoreOptions } from './restore-options.ts';
import { type Outcome, printRestore } from './restore-output.ts';
import { openHistories, replacedId, repositoryOf, snapshotFile } from './restore-sources.ts';

/** Runs `meerkat restore <zoo.cfg>`. */
export async function runRestore(file: string, given: RestoreOptions): Promise<void> {
  checkOptions(given);
  observePhases(terminalProgress());
  const { config } = readConfigurationInForce(file);
  const { store, keyFile } = config.backup;
  const needsStore = !given.back && /^(r\d+)?$/.test(given.as ?? '');
  const options = needsStore && store !== null ? { source: store, ...given } : given;
  // Every reader of the store, and each printed command, takes the key from this variable.
  if (keyFile !== null && splitPlace(options.source ?? '').address === store)
    process.env.MEERKAT_KEY_FILE ||= keyFile;
  const member = localMember(file, config);
  const running = options.ignoreRunning ? null : await findRunningMember(config);
  const run = async (): Promise<void> => {
    const restore = { member, repository: await repositoryOf(options.source), options };
    const outcome = await restoreMember(restore);
    const backupAdvice = await settleBackup(file, restore, outcome);
    printRestore({ ...outcome, file, member, options, running, backupAdvice });
  };
  if (!options.apply) return run();
  if (running === null) return withLock(member, run).catch(explainFullDisk);
  throw new ArchiveError(
    `Cannot restore: ${running}. Stop all members first. A member that has missed a restore needs ` +
      'none: start it, and it copies the tree from the leader.',
  );
}

/** Lets the backup continue from a written restore. Returns advice if that needs the operator. */
async function settleBackup(
  file: string,
  { member, repository, options }: Restore,
  { kind, stored }: Outcome,
): Promise<string | null> {
  const { apply, clone, clientConfiguration } = options;
  if (!apply || clone) return null;
  if (repository === null || stored === undefined)
    return kind === 'first' ? adviceWithoutStore(file, member.config.dataDir) : null;
  const keyFile = process.env.MEERKAT_KEY_FILE ?? '';
  return continueBackup(file, repository, {
    keyFile,
    ...(clientConfiguration && { clientConfiguration }),
  });
}

/** Every step can be repeated, also after the restored snapshot has taken effect. */
function explainFullDisk(error: unknown): never {
  const { code, message } = error as NodeJS.ErrnoException;
  if (code !== 'ENOSPC' && code !== 'EDQUOT') throw error;
  throw new ArchiveError(
    `The restore is not finished, because the disk is full (${message}). Free some space, and run the ` +
      'same command again. The member may already have the restored tree, so do not start it before.',
  );
}

function checkOptions({ at, before, as, back, path, clone }: RestoreOptions): void {
  if (!(at || before || as || back) || before?.kind === 'latest') {
    throw new ArchiveError(
      'Cannot restore: no state is named. Pass --at latest, --at or --before with a zxid or time, --as, or --back. To take back a change of a znode, use meerkat undo <path>.',
    );
  }
  if (path !== undefined && !clone) {
    throw new ArchiveError(
      'Cannot restore --path into a zoo.cfg: all other znodes would be lost. Use meerkat undo subtree, ' +
        'or pass --clone for a copy.',
    );
  }
}

interface Restore {
  readonly member: StoppedMember;
  /** Null unless the source is a store. */
  readonly repository: Repository | null;
  readonly options: RestoreOptions;
}

/** Chooses among the three ways in which a member gets a restored snapshot. */
function restoreMember(restore: Restore): Promise<Outcome> {
  const { member, repository, options } = restore;
  if (repository !== null && !options.clone) refuseClone(member);
  const interrupted = member.interruptedEpoch();
  if (interrupted !== null) return finishInterrupted(restore, interrupted);
  return options.as === undefined ? restoreFirst(restore) : restoreFurther(restore, options.as);
}

async function restoreFirst(restore: Restore): Promise<Outcome> {
  const { member, repository, options } = restore;
  const { clone, exact, back, newMembers, apply } = options;
  const histories = await openHistories(member, repository, options);
  // A damaged id has to stop the restore before its first write.
  await replacedId(repository, options, 0);
  const plan = await planRestore(member, {
    ...options,
    ...histories,
    source: refusingUnverified(histories.source, options),
    exact: exact || clone,
    newMembers: newMembers || clone || back,
  });
  const beginsLine = repository !== null && !clone;
  if (beginsLine && !newMembers && !back) {
    await requireOriginal(member.config, repository);
    if (apply) await requireStopped(repository);
  }
  const outcome = { kind: 'first', epoch: plan.epoch, plan, beginsLine } as const;
  if (!apply) return outcome;
  const replacesRunning = beginsLine && newMembers && (await findServing(repository)) !== null;
  await member.stage(plan.snapshot(), plan.sizeBytes);
  const line = beginsLine
    ? await RestoredLine.begin(repository, plan, Date.now(), replacesRunning)
    : null;
  await install(restore, plan.epoch);
  return announce(restore, outcome, line);
}

async function restoreFurther(restore: Restore, name: string): Promise<Outcome> {
  const { member, repository, options } = restore;
  const line = /^r\d+$/.test(name) ? await lineNamed(repository, name) : null;
  // Unlike `existsSync`, this reports a file that the user of the service cannot reach.
  if (line === null && statSync(name, { throwIfNoEntry: false }) === undefined) {
    throw new ArchiveError(
      `Cannot restore: --as is ${name}, expected a name like r100 or the path of a snapshot. The first member has printed it.`,
    );
  }
  const file = (await line?.snapshot(temporaryFile)) ?? snapshotFile(name);
  const restored = await joinRestore(member, file, line?.facts ?? null, options.ignoreClock);
  const { epoch, znodeCount } = restored;
  const outcome = { kind: 'further', epoch, znodeCount } as const;
  if (!options.apply) return outcome;
  await member.stage(restored.snapshot(), restored.sizeBytes);
  await install(restore, epoch);
  return announce(restore, outcome, line);
}

async function finishInterrupted(restore: Restore, epoch: number): Promise<Outcome> {
  const { member, repository, options } = restore;
  const outcome = { kind: 'interrupted', epoch } as const;
  if (!options.apply) return outcome;
  await member.finish(epoch, await replacedId(repository, options, epoch));
  const line = repository && (await RestoredLine.newest(repository));
  return announce(restore, outcome, line?.facts.epoch === epoch ? line : null);
}

async function install({ member, repository, options }: Restore, epoch: number): Promise<void> {
  const sourceId = await replacedId(repository, options, epoch);
  if (options.clone) markClone(member);
  await member.install(epoch, sourceId);
}

async function announce(
  restore: Restore,
  outcome: Outcome,
  line: RestoredLine | null,
): Promise<Outcome> {
  if (line === null || restore.options.clone) return outcome;
  const ready = await line.addReady(restore.member.config.serverId);
  return { ...outcome, stored: { name: line.name, ready } };
}

async function lineNamed(repository: Repository | null, name: string): Promise<RestoredLine> {
  const line = repository && (await RestoredLine.newest(repository));
  if (line?.name === name) return line;
  throw new ArchiveError(
    line === null
      ? `Cannot find the restore ${name}. Pass the store of the first member with --source. If the former members have served since, stop them, and begin the restore again.`
      : `Cannot join ${name}: the newest restore is ${line.name}. Use that one on all members.`,
  );
}

/** Keeps the archiver and the later restores of a member from writing to the original's store. */
function markClone({ config: { dataDir }, ports }: StoppedMember): void {
  const identity = join(dataDir, 'backup.id');
  if (existsSync(identity)) renameSync(identity, `${identity}.before-clone`);
  ports.disk.replaceSmallFile(join(dataDir, markerName), utf8(formatLine));
}

/** @throws ArchiveError when the member is a clone */
function refuseClone({ config: { dataDir }, ports }: StoppedMember): void {
  const path = join(dataDir, markerName);
  if (readSideFile(ports.disk, path) === null) return;
  throw new ArchiveError(
    'Cannot restore: this member is a clone, and the backup would continue from it. ' +
      `Pass --clone, or remove ${path} if the store now belongs to this ensemble.`,
  );
}

/** A file in `dataDir`, which marks the result of `restore --clone`. */
const markerName = 'cloned';
