import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Clock, type Member, StorageError, versionDirectory } from '@meerkat/engine';
import { serverLimits } from '../base/limits.ts';

/**
 * Keeps the first data of `meerkat init` from founding an ensemble while its store has a backup, or
 * cannot be read. The member then has no vote, as with an empty disk, and can still join a leader.
 * Only the archiver reads the store, because that can hang.
 *
 * An empty member with `db.autocreate=false` has no vote anyway, and gets the same advice.
 */
export class FirstData {
  /** Resolves when the member may load its files. */
  readonly checked: Promise<void>;
  readonly #member: Member;
  readonly #store: string;
  readonly #restart: () => void;
  readonly #isEmpty: boolean;
  #onChecked: (() => void) | null = null;

  /** Returns null for any other files. @param restart lets a new server take its place */
  static of(
    member: Member | null,
    store: string,
    clock: Clock,
    restart: () => void,
  ): FirstData | null {
    if (member === null) return null;
    const { dataDir, dataLogDir, snapshot } = member.context.config;
    const files = [dataDir, dataLogDir].flatMap(databaseFiles);
    const isMeant = files.length > 0 ? files.includes('log.1') : !snapshot.dbAutocreate;
    const isUsed =
      files.some((name) => name !== 'log.1' && name !== 'snapshot.0') ||
      ['backup.id', 'initialize'].some((name) => existsSync(join(dataDir, name)));
    if (!isMeant || isUsed) return null;
    const firstData = new FirstData(member, store, restart, files.length === 0);
    const onTimer = () => firstData.#onChecked && firstData.onAnswer('It has not answered yet.');
    clock.startTimer(serverLimits.storeCheckMs, { onTimer }, 0);
    return firstData;
  }

  private constructor(member: Member, store: string, restart: () => void, isEmpty: boolean) {
    this.#member = member;
    this.#store = store;
    this.#restart = restart;
    this.#isEmpty = isEmpty;
    this.checked = new Promise((resolve) => {
      this.#onChecked = resolve;
    });
  }

  /** @param hasBackup or the reason why the archiver cannot tell */
  onAnswer(hasBackup: boolean | string): void {
    const { storage } = this.#member.context;
    const veto = this.#vetoOf(hasBackup);
    if (this.#onChecked !== null) {
      storage.veto = veto;
      this.#onChecked();
      this.#onChecked = null;
    } else if (storage.veto !== null) {
      if (veto === null) return this.#restart();
      storage.veto = veto;
    }
  }

  #vetoOf(hasBackup: boolean | string): StorageError | null {
    if (hasBackup === false || (hasBackup !== true && this.#isEmpty)) return null;
    const [what, remedy] =
      hasBackup === true
        ? [
            'its store has the backup of one',
            'Start the members that still have their data. If all have lost it, restore the backup: run meerkat set-up <directory> --restore on each machine. A new ensemble needs another backup.store',
          ]
        : ['it cannot tell whether its store has the backup of one', hasBackup.replace(/\.$/, '')];
    const fault = `this member does not bootstrap an ensemble, because ${what}`;
    return new StorageError('foundingRefused', { file: this.#store }, fault, remedy);
  }
}

/** The names in `version-2`, without the epochs of 0 that a member writes at its first start. */
function databaseFiles(directory: string): string[] {
  const path = join(directory, versionDirectory);
  return (existsSync(path) ? readdirSync(path) : []).filter(
    (name) => !name.endsWith('Epoch') || readFileSync(join(path, name), 'latin1').trim() !== '0',
  );
}
