import { existsSync, renameSync } from 'node:fs';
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
    const repository = await repositoryOf(options.source);
    const outcome = await new MemberRestore(member, repository, options).run();
    const backupAdvice = await settleBackup(file, member, repository, outcome, options);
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
  { config }: StoppedMember,
  repository: Repository | null,
  { kind, stored }: Outcome,
  { apply, clone, clientConfiguration }: RestoreOptions,
): Promise<string | null> {
  if (!apply || clone) return null;
  if (repository === null || stored === undefined)
    return kind === 'first' ? adviceWithoutStore(file, config.dataDir) : null;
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

/** The three ways in which a member gets a restored snapshot. */
class MemberRestore {
  readonly #member: StoppedMember;
  readonly #repository: Repository | null;
  readonly #options: RestoreOptions;

  constructor(member: StoppedMember, repository: Repository | null, options: RestoreOptions) {
    this.#member = member;
    this.#repository = repository;
    this.#options = options;
  }

  run(): Promise<Outcome> {
    if (this.#repository !== null && !this.#options.clone) refuseClone(this.#member);
    const interrupted = this.#member.interruptedEpoch();
    if (interrupted !== null) return this.#finish(interrupted);
    return this.#options.as === undefined ? this.#begin() : this.#join(this.#options.as);
  }

  async #begin(): Promise<Outcome> {
    const { clone, exact, back, newMembers, apply } = this.#options;
    const histories = await openHistories(this.#member, this.#repository, this.#options);
    // A damaged id has to stop the restore before its first write.
    await replacedId(this.#repository, this.#options, 0);
    const plan = await planRestore(this.#member, {
      ...this.#options,
      ...histories,
      source: refusingUnverified(histories.source, this.#options),
      exact: exact || clone,
      newMembers: newMembers || clone || back,
    });
    const repository = clone ? null : this.#repository;
    const outcome = {
      kind: 'first',
      epoch: plan.epoch,
      plan,
      beginsLine: repository !== null,
    } as const;
    if (!apply) return outcome;
    await this.#member.stage(plan.snapshot(), plan.sizeBytes);
    const line = repository && (await RestoredLine.begin(repository, plan, Date.now()));
    await this.#install(plan.epoch);
    return { ...outcome, ...(await this.#announce(line)) };
  }

  async #join(name: string): Promise<Outcome> {
    const line = /^r\d+$/.test(name) ? await this.#lineNamed(name) : null;
    if (line === null && !existsSync(name)) {
      throw new ArchiveError(
        `Cannot restore: --as is ${name}, expected a name like r100 or the path of a snapshot. The first member has printed it.`,
      );
    }
    const file = (await line?.snapshot(temporaryFile)) ?? snapshotFile(name);
    const restored = await joinRestore(
      this.#member,
      file,
      line?.facts ?? null,
      this.#options.ignoreClock,
    );
    const outcome = {
      kind: 'further',
      epoch: restored.epoch,
      znodeCount: restored.znodeCount,
    } as const;
    if (!this.#options.apply) return outcome;
    await this.#member.stage(restored.snapshot(), restored.sizeBytes);
    await this.#install(restored.epoch);
    return { ...outcome, ...(await this.#announce(line)) };
  }

  async #finish(epoch: number): Promise<Outcome> {
    const outcome = { kind: 'interrupted', epoch } as const;
    if (!this.#options.apply) return outcome;
    await this.#member.finish(epoch, await replacedId(this.#repository, this.#options, epoch));
    const line = this.#repository && (await RestoredLine.newest(this.#repository));
    return { ...outcome, ...(await this.#announce(line?.facts.epoch === epoch ? line : null)) };
  }

  async #install(epoch: number): Promise<void> {
    const sourceId = await replacedId(this.#repository, this.#options, epoch);
    if (this.#options.clone) markClone(this.#member);
    await this.#member.install(epoch, sourceId);
  }

  async #announce(line: RestoredLine | null): Promise<Pick<Outcome, 'stored'>> {
    if (line === null || this.#options.clone) return {};
    return {
      stored: { name: line.name, ready: await line.addReady(this.#member.config.serverId) },
    };
  }

  async #lineNamed(name: string): Promise<RestoredLine> {
    const line = this.#repository && (await RestoredLine.newest(this.#repository));
    if (line?.name === name) return line;
    throw new ArchiveError(
      line === null
        ? `Cannot find the restore ${name}. Pass the store of the first member with --source.`
        : `Cannot join ${name}: the newest restore is ${line.name}. Use that one on all members.`,
    );
  }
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
