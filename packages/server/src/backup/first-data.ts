import { existsSync } from 'node:fs';
import { join } from 'node:path';
import {
  type Clock,
  historyIdFile,
  listLogs,
  type Member,
  StorageError,
  versionDirectory,
} from '@meerkat/engine';
import { serverLimits } from '../base/limits.ts';

/**
 * Keeps the first data of `meerkat init` from founding an ensemble while its store has a backup, or
 * cannot be read. The member then has no vote, as with an empty disk, and can still join a leader.
 * Only the archiver reads the store, because that can hang.
 */
export class FirstData {
  /** Resolves when the member may load its files. */
  readonly checked: Promise<void>;
  readonly #member: Member;
  readonly #store: string;
  readonly #restart: () => void;
  #onChecked: (() => void) | null = null;

  /** Returns null for any other files. @param restart lets a new server take its place */
  static of(
    member: Member | null,
    store: string,
    clock: Clock,
    restart: () => void,
  ): FirstData | null {
    if (member === null) return null;
    const { disk, config } = member.context;
    const logs = join(config.dataLogDir, versionDirectory);
    const marks = [`${versionDirectory}/currentEpoch`, `${versionDirectory}/${historyIdFile}`];
    const isUsed = [...marks, 'backup.id'].some((name) => existsSync(join(config.dataDir, name)));
    if (isUsed || !existsSync(logs) || listLogs(disk, logs).length === 0) return null;
    return new FirstData(member, store, clock, restart);
  }

  private constructor(member: Member, store: string, clock: Clock, restart: () => void) {
    this.#member = member;
    this.#store = store;
    this.#restart = restart;
    this.checked = new Promise((resolve) => {
      this.#onChecked = resolve;
    });
    const onTimer = () => this.#onChecked && this.onAnswer('It has not answered yet.');
    clock.startTimer(serverLimits.storeCheckMs, { onTimer }, 0);
  }

  /** @param hasBackup or the reason why the archiver cannot tell */
  onAnswer(hasBackup: boolean | string): void {
    const { storage } = this.#member.context;
    const veto = hasBackup === false ? null : this.#vetoOf(hasBackup);
    if (this.#onChecked !== null) {
      storage.veto = veto;
      this.#onChecked();
      this.#onChecked = null;
    } else if (storage.veto !== null) {
      if (veto === null) return this.#restart();
      storage.veto = storage.history.doubt = veto;
    }
  }

  #vetoOf(hasBackup: true | string): StorageError {
    const [what, remedy] =
      hasBackup === true
        ? [
            'its store has the backup of one',
            'Start the members that still have their data. If all have lost it, restore the backup: run meerkat set-up <directory> --restore on each machine. A new ensemble needs another backup.store',
          ]
        : ['it cannot tell whether its store has the backup of one', hasBackup.replace(/\.$/, '')];
    const fault = `this member founds no ensemble, because ${what}`;
    return new StorageError('foundingRefused', { file: this.#store }, fault, remedy);
  }
}
