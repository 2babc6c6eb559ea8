import { createHash } from 'node:crypto';
import {
  accessSync,
  constants,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
} from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { ArchiveError } from '@meerkat/archive';
import { ScratchFile } from '@meerkat/archive/scratch-file';
import { DataDirectoryLock, DirectoryLockedError, NodeDisk } from '@meerkat/server/offline';
import {
  type EditPlan,
  type JournalFolder,
  openJournal,
  type Progress,
  type RepairJournal,
  type StoredPlan,
  storedPlan,
} from '@meerkat/subtree';
import { requireOwnDirectory } from '../../machine/file-owner.ts';
import type { ShownPlan } from './shown-plan.ts';
import type { WritingOptions } from './subtree-options.ts';

/**
 * The files that connect the runs of a command for one ensemble and subject: the plan that was
 * shown, and the journal. A journal has data, ACLs and the password of a session, so only its owner
 * can enter the folder.
 */
export class PlanFolder implements JournalFolder {
  readonly path: string;

  /** @param subject a path, or a range of zxids */
  constructor({ journal, server }: Pick<WritingOptions, 'journal' | 'server'>, subject: string) {
    if (journal !== undefined) requireOwnDirectory(journal);
    const parent = journal ?? stateFolder();
    this.path = join(parent, `plan-${checksum(`${server} ${subject}`).toString('hex', 0, 8)}`);
  }

  /**
   * Keeps other runs from writing, until the lock is released or this process ends. The journal of
   * a running command looks like that of an interrupted one.
   *
   * @throws ArchiveError when another run has the lock, or the folder is not writable
   */
  async lock(): Promise<DataDirectoryLock> {
    try {
      this.#create();
      return await DataDirectoryLock.acquire(this.path);
    } catch (error) {
      if (!(error instanceof DirectoryLockedError)) throw unwritable(error);
      throw new ArchiveError(
        `Cannot use ${this.path}: another run is still writing this plan. Wait for it, or stop it.`,
      );
    }
  }

  /** The plan that was shown last; null when there is none. */
  readShown(): ShownPlan | null {
    return this.#read('shown') as ShownPlan | null;
  }

  /** Replaces the plan that was shown. */
  saveShown(shown: ShownPlan): void {
    this.#write('shown', shown);
  }

  /** The journal of an interrupted run; null when there is none. */
  readJournal(): RepairJournal | null {
    return openJournal(this);
  }

  readPlan(position: number): StoredPlan {
    const plan = this.#read(numbered('plan', position));
    if (plan === null) throw this.#damaged();
    // A journal of the first format has one plan, which is not packed.
    const isPacked = Object.hasOwn(plan as object, 'branches');
    return isPacked
      ? (plan as StoredPlan)
      : storedPlan({ ...(plan as EditPlan), branches: [[], []] });
  }

  writePlan(position: number, plan: StoredPlan): void {
    // A run that was killed while it removed its journal has left some files.
    if (position === 0) this.removeJournal();
    this.#write(numbered('plan', position), plan);
  }

  readProgress(position: number): Progress | null {
    const stored = this.#read(numbered('progress', position)) as StoredProgress | null;
    return stored && progressOf(stored);
  }

  writeProgress(position: number, progress: Progress): void {
    this.#write(numbered('progress', position), progress);
  }

  /** Returns a scratch on the disk of this folder. */
  openScratch(): ScratchFile {
    const folder = (): string => {
      this.#create();
      return this.path;
    };
    return new ScratchFile(folder, 'Free some space, or pass --journal with another folder.');
  }

  /** Removes the journal, and keeps the plan that was shown. Its first progress makes it count. */
  removeJournal(): void {
    rmSync(join(this.path, 'progress'), { force: true });
    const files = existsSync(this.path) ? readdirSync(this.path, { withFileTypes: true }) : [];
    for (const file of files)
      if (file.isFile() && /^(plan|progress)\b/.test(file.name)) rmSync(join(this.path, file.name));
  }

  /** Removes all files. */
  remove(): void {
    this.removeJournal();
    rmSync(this.path, { recursive: true, force: true });
  }

  #read(name: string): unknown {
    if (!existsSync(join(this.path, name))) return null;
    const bytes = readFileSync(join(this.path, name));
    const body = bytes.subarray(checksumBytes);
    const stored = bytes.subarray(0, checksumBytes);
    if (!readFormats.some((each) => checksum(each, name, body).equals(stored)))
      throw this.#damaged();
    return deserialize(body);
  }

  #write(name: string, value: ShownPlan | StoredPlan | Progress): void {
    const body = serialize(value);
    try {
      this.#create();
      new NodeDisk().replaceSmallFile(
        join(this.path, name),
        Buffer.concat([checksum(format, name, body), body]),
      );
    } catch (error) {
      const unfinished = join(this.path, `${name}.tmp`);
      if (existsSync(unfinished)) rmSync(unfinished);
      throw unwritable(error);
    }
  }

  #create(): void {
    mkdirSync(this.path, { recursive: true, mode: 0o700 });
  }

  #damaged(): ArchiveError {
    return new ArchiveError(
      `${this.path} is damaged, or from another version of Meerkat. Delete it and make a new plan, which continues from the present state.`,
    );
  }
}

function numbered(name: string, position: number): string {
  return position === 0 ? name : `${name}-${position}`;
}

function unwritable(error: unknown): ArchiveError {
  return new ArchiveError(
    `Cannot save the plan: ${(error as Error).message}. Pass --journal with a writable folder.`,
  );
}

function checksum(...parts: (string | Uint8Array)[]): Buffer {
  return parts.reduce((hash, part) => hash.update(part), createHash('sha256')).digest();
}

/** Part of each checksum. Change it with the stored types, except for new optional fields. */
const format = 'meerkat plan 2';
const readFormats = [format, 'meerkat plan 1'];
const checksumBytes = 32;

/**
 * Returns this user's folder for files that outlive a command. The user of a server often has no
 * home, and gets a private folder among the temporary files.
 *
 * @throws ArchiveError when another user could change the files in that folder
 */
function stateFolder(): string {
  const { XDG_STATE_HOME } = process.env;
  if (XDG_STATE_HOME) return join(XDG_STATE_HOME, 'meerkat');
  if (hasWritableHome()) return join(homedir(), '.local/state/meerkat');
  const uid = process.getuid?.() ?? 0;
  const folder = join(tmpdir(), `meerkat-${uid}`);
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const stats = lstatSync(folder);
  if (stats.isDirectory() && stats.uid === uid && (stats.mode & 0o077) === 0) return folder;
  throw new ArchiveError(
    `Cannot keep plans in ${folder}: other users have access to it. Pass --journal with a private folder.`,
  );
}

function hasWritableHome(): boolean {
  try {
    accessSync(homedir(), constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

/** The first format has other names for the sentinel and the baselines. */
interface StoredProgress extends Progress {
  readonly witness?: Progress['sentinel'];
  readonly marks?: Progress['baselines'];
}

function progressOf({ witness, marks, back, ...rest }: StoredProgress): Progress {
  return {
    ...(witness && { sentinel: witness }),
    ...(marks && { baselines: marks }),
    ...(back && { back: progressOf(back) }),
    ...rest,
  };
}
