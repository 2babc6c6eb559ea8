import { createHash } from 'node:crypto';
import {
  accessSync,
  constants,
  existsSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  rmSync,
} from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { ArchiveError } from '@meerkat/archive';
import { DataDirectoryLock, DirectoryLockedError, NodeDisk } from '@meerkat/server/offline';
import {
  type EditPlan,
  type Journal,
  type JournalFolder,
  type Progress,
  startOfJournal,
} from '@meerkat/subtree';
import { requireOwnDirectory } from '../../machine/file-owner.ts';
import type { ShownPlan } from './shown-plan.ts';
import type { WritingOptions } from './subtree-options.ts';

interface Files {
  shown: ShownPlan;
  plan: EditPlan;
  /** Written after `plan`, and removed before it. */
  progress: Progress;
}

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
    return this.#read('shown');
  }

  /** Replaces the plan that was shown. */
  saveShown(shown: ShownPlan): void {
    this.#write('shown', shown);
  }

  /** The journal of an interrupted run; null when there is none. */
  readJournal(): Journal | null {
    const progress = this.#read('progress');
    if (progress === null) return null;
    const plan = this.#read('plan');
    if (plan === null) throw this.#damaged();
    return this.#journal(plan, progress);
  }

  /** Writes the journal of a new run. */
  beginJournal(whole: EditPlan): Journal {
    const { plan, progress } = startOfJournal(whole);
    this.#write('plan', plan);
    this.#write('progress', progress);
    return this.#journal(plan, progress);
  }

  /** Removes the journal, and keeps the plan that was shown. */
  removeJournal(): void {
    for (const name of ['progress', 'plan']) rmSync(join(this.path, name), { force: true });
  }

  /** Removes all files. */
  remove(): void {
    this.removeJournal();
    rmSync(this.path, { recursive: true, force: true });
  }

  #journal(plan: EditPlan, progress: Progress): Journal {
    const save = (next: Progress) => {
      this.#write('progress', next);
      journal.progress = next;
    };
    const journal = { plan, progress, save };
    return journal;
  }

  #read<Name extends keyof Files>(name: Name): Files[Name] | null {
    if (!existsSync(join(this.path, name))) return null;
    const bytes = readFileSync(join(this.path, name));
    const body = bytes.subarray(checksumBytes);
    if (!checksum(format, name, body).equals(bytes.subarray(0, checksumBytes)))
      throw this.#damaged();
    return deserialize(body) as Files[Name];
  }

  #write<Name extends keyof Files>(name: Name, value: Files[Name]): void {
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

function unwritable(error: unknown): ArchiveError {
  return new ArchiveError(
    `Cannot save the plan: ${(error as Error).message}. Pass --journal with a writable folder.`,
  );
}

function checksum(...parts: (string | Uint8Array)[]): Buffer {
  return parts.reduce((hash, part) => hash.update(part), createHash('sha256')).digest();
}

/** Part of each checksum. Change it with the types in `Files`, except for new optional fields. */
const format = 'meerkat plan 1';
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
