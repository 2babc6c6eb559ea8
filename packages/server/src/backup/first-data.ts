import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  type Clock,
  chainFile,
  type Replica,
  StorageError,
  sessionSecretFile,
  type Veto,
  versionDirectory,
} from '@meerkat/engine';
import { serverLimits } from '../base/limits.ts';
import type { BackupConfig } from '../configuration/settings/backup-config.ts';
import type { Log } from '../logging/log.ts';

/** The parts of a server that `FirstData` uses. */
export interface FirstDataParts {
  readonly replica: Pick<Replica, 'config'>;
  /** Asks the owner of the server to close it, and to start a new one with `isStoreNew`. */
  restart(): void;
  /** Its timers end with the server. */
  readonly clock: Clock;
  readonly log: Log;
}

/**
 * Keeps a server that is empty, or has only the first data of `meerkat init`, from beginning a
 * history while its store has a backup. A member then has no vote, and can still join a leader. A
 * standalone server does not start. Only the archiver reads the store, because that can hang.
 *
 * A store that is missing, unreadable or slow counts as one with a backup.
 */
export class FirstData {
  /**
   * Resolves when the server may start, with the argument of `Replica.start`. Rejects with a
   * `StorageError` if it must not.
   */
  readonly checked: Promise<Veto | null>;
  readonly #parts: FirstDataParts;
  readonly #store: string;
  #onChecked: ((refusal: StorageError | null) => void) | null = null;
  /** That of a member which has started, until a leader has synchronised it. */
  #veto: { reason: StorageError; onEnded(): void } | null = null;

  /** Returns null for any other files. */
  static of(parts: FirstDataParts, { store }: BackupConfig): FirstData | null {
    const { dataDir, dataLogDir, ensemble } = parts.replica.config;
    const has = (name: string): boolean => existsSync(join(dataDir, name));
    const files = [dataDir, dataLogDir].flatMap(databaseFiles);
    const isFirstData =
      ensemble !== null &&
      files.includes('log.1') &&
      files.every((name) => name === 'log.1' || name === 'snapshot.0') &&
      !has('backup.id');
    if (store === null || has('initialize') || (files.length > 0 && !isFirstData)) return null;
    const firstData = new FirstData(parts, store);
    const onTimer = () => firstData.#onChecked && firstData.onAnswer(noAnswer);
    parts.clock.startTimer(serverLimits.storeCheckMs, { onTimer }, 0);
    return firstData;
  }

  private constructor(parts: FirstDataParts, store: string) {
    this.#parts = parts;
    this.#store = store;
    this.checked = new Promise((resolve, reject) => {
      this.#onChecked = (refusal) => {
        this.#onChecked = null;
        if (refusal === null) return resolve(null);
        if (!this.#isMember) return reject(refusal);
        this.#veto = { reason: refusal, onEnded: () => (this.#veto = null) };
        resolve(this.#veto);
      };
    });
  }

  /** @param hasBackup or the reason why the archiver cannot tell */
  onAnswer(hasBackup: boolean | string): void {
    const refusal = this.#refusalOf(hasBackup);
    if (this.#veto !== null) {
      if (refusal === null) this.#parts.restart();
      else this.#veto.reason = refusal;
    } else if (refusal !== null && hasBackup === noAnswer && !this.#isMember) {
      this.#parts.log.warn(refusal.message);
    } else this.#onChecked?.(refusal);
  }

  get #isMember(): boolean {
    return this.#parts.replica.config.ensemble !== null;
  }

  #refusalOf(hasBackup: boolean | string): StorageError | null {
    if (hasBackup === false) return null;
    const isMember = this.#isMember;
    const restore = isMember
      ? 'Start the members that still have their data. If all have lost it, restore the backup: run meerkat set-up <directory> --restore on each machine, or use meerkat restore without an ensemble folder. A new ensemble needs another backup.store'
      : 'Restore it with meerkat restore --at latest. A new server needs another backup.store';
    const [what, remedy] =
      hasBackup === true
        ? ['its store has the backup of one', restore]
        : ['it cannot tell whether its store has the backup of one', hasBackup.replace(/\.$/, '')];
    const refusal = isMember
      ? 'this member does not bootstrap an ensemble'
      : 'this server does not begin a tree';
    const fault = `${refusal}, because ${what}`;
    return new StorageError('foundingRefused', { file: this.#store }, fault, remedy);
  }
}

const noAnswer = 'It has not answered yet.';

/** The names in `version-2`, without the chain, the secret, and the epochs of a first start. */
function databaseFiles(directory: string): string[] {
  const path = join(directory, versionDirectory);
  const names = (existsSync(path) ? readdirSync(path) : []).filter(
    (name) => name !== chainFile && name !== sessionSecretFile,
  );
  return names.filter(
    (name) => !name.endsWith('Epoch') || readFileSync(join(path, name), 'latin1').trim() !== '0',
  );
}
