import { ArchiveError } from '../base/archive-error.ts';
import { beginPhase } from '../base/phases.ts';
import { CheckedStore } from './checked-store.ts';
import {
  type LineOrigin,
  originShape,
  type RepositorySettings,
  settingsShape,
} from './documents.ts';
import { leadingNumber, numberName, repositoryKey } from './layout.ts';
import { Line } from './line.ts';
import type { Codec, ObjectStore } from './ports.ts';
import { StoreError } from './store-errors.ts';

/** The backups of one ensemble in a store. */
export class Repository {
  readonly settings: RepositorySettings;
  readonly objects: CheckedStore;

  private constructor(objects: CheckedStore, settings: RepositorySettings) {
    this.objects = objects;
    this.settings = settings;
  }

  /** Whether a store has a repository. */
  static exists(store: ObjectStore): Promise<boolean> {
    return hasKey(store, repositoryKey);
  }

  /**
   * Creates a repository without a line. It is encrypted if the codec has a cipher.
   *
   * @throws ArchiveError when the store has one, or overwrites objects and `onlyFrom` is null
   */
  static async create(
    store: ObjectStore,
    codec: Codec,
    { packing, onlyFrom }: Pick<RepositorySettings, 'packing' | 'onlyFrom'>,
  ): Promise<Repository> {
    const settings: RepositorySettings = {
      id: codec.randomHex(16),
      format,
      packing,
      encryption: codec.cipher === null ? 'none' : 'aes-256-gcm',
      keyCheck: codec.cipher?.keyCheck ?? null,
      onlyFrom,
    };
    const exists = await Repository.exists(store);
    if (onlyFrom !== null) store.allowOverwriting?.();
    else if (!exists) await requireConditionalPuts(store);
    if (exists || !(await unencrypted(store, codec).putDocument(repositoryKey, settings))) {
      throw existingBackupError(store);
    }
    return new Repository(new CheckedStore(store, codec), settings);
  }

  /** @throws ArchiveError when there is no repository, or the codec does not have its key */
  static async open(store: ObjectStore, codec: Codec): Promise<Repository> {
    beginPhase({ name: 'Opening the store' });
    if (!(await Repository.exists(store))) {
      const reason = `it has no ${repositoryKey}, so it is not a backup store`;
      const advice = 'Check its address, and for a folder that its volume is mounted.';
      throw new StoreError(`open ${store.address}`, reason, advice);
    }
    const settings = await unencrypted(store, codec).document(repositoryKey, settingsShape);
    if (settings.format !== format) {
      throw new ArchiveError(
        `${store.address} has format ${settings.format}, but this version reads format ${format}. ` +
          'Upgrade Meerkat.',
      );
    }
    requireKey(store.address, settings, codec);
    if (settings.onlyFrom !== null) store.allowOverwriting?.();
    return new Repository(new CheckedStore(store, codec), settings);
  }

  /**
   * Tests a bucket again, since the store may have been copied from another service. A bucket
   * that refuses the put has replaced nothing.
   *
   * @throws ArchiveError when several archivers could replace each other's objects
   */
  async refuseOverwriting(): Promise<void> {
    const { store } = this.objects;
    if (this.settings.onlyFrom !== null || store.allowOverwriting === undefined) return;
    const put = () =>
      store.putIfAbsent('probe', []).catch((error: unknown) => {
        if (error instanceof StoreError && error.isForbidden) return false;
        throw error;
      });
    if (!((await put()) && (await put()))) return;
    throw new ArchiveError(
      `${overwritesText(store)} Keep this store for restores, and create another one with ${onlyFromCommand}.`,
    );
  }

  /** Returns the lines after a number, oldest first. */
  async lines(afterNumber = 0): Promise<Line[]> {
    const lines: Line[] = [];
    for (const number of await this.#lineNumbers(afterNumber)) {
      lines.push(this.#line(number, await this.objects.document(originKey(number), originShape)));
    }
    return lines;
  }

  /**
   * Returns the line that archivers continue; null if there is none after the number. The line of a
   * restore counts only when its first range has begun.
   */
  async currentLine(afterNumber = 0): Promise<Line | null> {
    for (const number of (await this.#lineNumbers(afterNumber)).reverse()) {
      const line = this.#line(number, await this.objects.document(originKey(number), originShape));
      if (line.origin.reason !== 'restore' || (await line.hasBegun())) return line;
    }
    return null;
  }

  /**
   * Begins an empty line. `Line.addFullBackup` and `Line.beginRange` give it its start.
   *
   * @throws ArchiveError when another command begins one at the same time
   */
  async beginLine(origin: LineOrigin): Promise<Line> {
    const number = ((await this.#lineNumbers(0)).at(-1) ?? 0) + 1;
    const line = await this.offerLine(number, origin);
    if (line !== null) return line;
    throw new ArchiveError(
      `Another command has just begun timeline ${number} of ${this.objects.store.address}. ` +
        'Look at `meerkat backup list --store <store>` before you try again.',
    );
  }

  /** Begins the line with a number. Returns null if another member has just done so. */
  async offerLine(number: number, origin: LineOrigin): Promise<Line | null> {
    const isStored = await this.objects.putDocument(originKey(number), origin);
    return isStored ? this.#line(number, origin) : null;
  }

  #line(number: number, origin: LineOrigin): Line {
    return new Line(this.objects, this.settings.packing === 'gzip' ? '.gz' : '', number, origin);
  }

  /** Looks at one key of each line, and skips the others. */
  async #lineNumbers(afterNumber: number): Promise<number[]> {
    for await (const key of this.objects.store.list('0', `${numberName(afterNumber)}/~`)) {
      const number = leadingNumber(key) ?? 0;
      if (number > afterNumber) return [number, ...(await this.#lineNumbers(number))];
    }
    return [];
  }
}

/** Returns the key of the document that begins a line. */
export function originKey(lineNumber: number): string {
  return `${numberName(lineNumber)}/backup.json`;
}

const format = 1;

function unencrypted(store: ObjectStore, codec: Codec): CheckedStore {
  return new CheckedStore(store, { ...codec, cipher: null });
}

/** The empty probe stays, since an archiver may lack the right to remove it. */
async function requireConditionalPuts(store: ObjectStore): Promise<void> {
  const advice = `Create the store on the only member that archives, with ${onlyFromCommand}.`;
  const put = () =>
    store.putIfAbsent('probe', []).catch(async (error: unknown) => {
      const isForbidden = error instanceof StoreError && error.isForbidden;
      if (!isForbidden || !(await hasKey(store, 'probe'))) throw error;
      throw new ArchiveError(
        `${error.message} If the account may create objects, the service ignores If-None-Match. ${advice}`,
      );
    });
  await put();
  if (!(await put())) return;
  throw new ArchiveError(`${overwritesText(store)} ${advice}`);
}

const onlyFromCommand = '`meerkat backup init <zoo.cfg> --only-from <server id>`';

function overwritesText({ address }: ObjectStore): string {
  return `${address} overwrites objects in spite of If-None-Match, so two archivers could damage the backup.`;
}

async function hasKey(store: ObjectStore, key: string): Promise<boolean> {
  for await (const first of store.list(key)) return first === key;
  return false;
}

function requireKey(address: string, { keyCheck }: RepositorySettings, { cipher }: Codec): void {
  if (keyCheck === (cipher?.keyCheck ?? null)) return;
  // Ignoring the key would let a forged repository.json turn the encryption off.
  if (keyCheck === null) {
    throw new ArchiveError(
      `${address} is not encrypted, but a key was given. ` +
        'Check the address, or unset MEERKAT_KEY_FILE.',
    );
  }
  throw new ArchiveError(
    `${address} is encrypted${cipher === null ? '' : ' with another key'}. ` +
      'Set MEERKAT_KEY_FILE to the key file with which the store was created.',
  );
}

/** Returns the error for a store in which a new repository was to be created. */
export function existingBackupError({ address }: ObjectStore): ArchiveError {
  return new ArchiveError(
    `${address} already has a backup. ` +
      'Add this member to it with `meerkat backup join <zoo.cfg> --store <store>`, or choose another store.',
  );
}
