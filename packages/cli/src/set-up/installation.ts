/**
 * The files of a member on its machine. Certificates and settings come from the member's directory.
 * The data and the list of members belong to the server, and are copied only for its first start.
 */
import { X509Certificate } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { readCurrentEpoch } from '@meerkat/engine';
import { shellWord } from '@meerkat/protocol';
import { syncDirectory } from '@meerkat/protocol/node';
import { NodeDisk } from '@meerkat/server/offline';
import { certificatesIn } from '../init/certificates.ts';
import { writePrivateFile } from '../init/init-folder.ts';
import {
  readSettings,
  replaceSettings,
  type Setting,
  valuesOf,
  writeSettings,
} from '../init/settings-file.ts';
import type { MemberDirectory } from './member-directory.ts';

/** The zoo.cfg of the last set-up. It tells changes on the machine from those in the directory. */
const recordName = 'zoo.cfg.set-up';

export class Installation {
  readonly #home: string;
  readonly #source: MemberDirectory;
  /** The member or ensemble that the files here belong to, if that is another one. */
  readonly #formerOwner: string | null;
  /** The `dataLogDir`, or else the `dataDir`. */
  readonly logDirectory: string;

  /** @throws Error when the directory must not replace the files in `home` */
  constructor(home: string, source: MemberDirectory) {
    this.#home = home;
    this.#source = source;
    this.logDirectory = logDirectoryOf(home, source.settings);
    this.#formerOwner = this.#findFormerOwner();
    const refusal =
      this.#formerOwner === null ? this.#refusalOfUpdate() : this.#refusalOfTakeover();
    if (refusal !== null) throw new Error(`Cannot set up ${source.path}: ${refusal}`);
  }

  /** Whether this member has been set up here before. */
  get isUpdate(): boolean {
    return this.#formerOwner === null && existsSync(this.#path('zoo.cfg'));
  }

  /** Whether the data has taken part in an ensemble, so that a quorum may depend on it. */
  get hasJoined(): boolean {
    return readCurrentEpoch(new NodeDisk(), this.#path('data/version-2')) > 0;
  }

  /** The keys that a running server may not have with the values of the directory. */
  get changedKeys(): string[] {
    const wanted = this.#mergedSettings();
    const keys = differingKeys(this.#settings('zoo.cfg'), wanted);
    if (!existsSync(this.#path(recordName))) return keys;
    const recorded = differingKeys(this.#settings(recordName), wanted);
    return [...new Set([...keys, ...recorded.filter((key) => !isMembersKey(key))])];
  }

  /** Writes the certificates, which a running server loads. Returns the names of changed files. */
  async writeFiles(): Promise<string[]> {
    const changed = [...this.#source.files].filter(
      ([name, bytes]) => !this.#read(name)?.equals(bytes),
    );
    for (const [name, bytes] of changed) await writePrivateFile(this.#path(name), bytes);
    return changed.map(([name]) => name);
  }

  /**
   * Deletes the settings of another member that has no data here. It comes first, so that they
   * cannot pass for this member's after an interruption.
   */
  async removeFormerOwner(): Promise<void> {
    if (this.#formerOwner === null) return;
    for (const name of ['zoo.cfg.dynamic.next', recordName, 'zoo.cfg', 'data/myid']) {
      await rm(this.#path(name), { force: true });
    }
  }

  /** Writes what a server reads at its start. None may run, because it rewrites zoo.cfg. */
  async writeSettings(): Promise<void> {
    const { id, settings } = this.#source;
    if (this.#read('data/myid') === null)
      await writePrivateFile(this.#path('data/myid'), `${id}\n`);
    // A member that has lost its disk stays empty, so that its ensemble cannot begin a second time.
    if (!this.isUpdate && !this.#hasData()) await this.#writeFirstData();
    await writeSettings(this.#path('zoo.cfg'), this.#mergedSettings());
    await writeSettings(this.#path(recordName), settings);
  }

  /** Each `version-2` gets its name when it is complete, which fails if that has any file. */
  async #writeFirstData(): Promise<void> {
    const drafts = new Set<string>();
    for (const [name, bytes] of this.#source.firstData) {
      const parent = name.startsWith('log.') ? this.logDirectory : this.#path('data');
      const draft = join(parent, 'version-2.incomplete');
      if (!drafts.has(draft)) await rm(draft, { recursive: true, force: true });
      drafts.add(draft);
      await writePrivateFile(join(draft, name), bytes);
    }
    for (const draft of drafts) {
      await rename(draft, join(dirname(draft), basename(draft, '.incomplete')));
      syncDirectory(dirname(draft));
    }
  }

  /** The settings of the directory, with the members that the server here has last known. */
  #mergedSettings(): readonly Setting[] {
    const installed = this.isUpdate ? this.#settings('zoo.cfg') : [];
    const dynamicFile = valuesOf(installed).get('dynamicConfigFile');
    const knowsMembers =
      dynamicFile === undefined
        ? this.isUpdate && this.hasJoined
        : existsSync(resolve(this.#home, dynamicFile));
    if (!knowsMembers) return this.#source.settings;
    const members = installed.filter(({ key }) => isMembersKey(key));
    return replaceSettings(this.#source.settings, isMembersKey, members);
  }

  #findFormerOwner(): string | null {
    const [installed, copied] = this.#certificates('members-ca.pem');
    if (installed.length > 0 && !installed.some((one) => copied.includes(one))) {
      return 'another ensemble';
    }
    const id = this.#read('data/myid')?.toString().trim();
    const [own, next] = this.#memberCertificates();
    if (id !== undefined && id !== `${this.#source.id}`) return `member ${id}`;
    return own === undefined || own.subject === next?.subject ? null : own.subject;
  }

  #refusalOfTakeover(): string | null {
    if (!this.#hasData()) return null;
    return `this machine has the data of ${this.#formerOwner}. Use its directory. If that data is needless, run systemctl stop meerkat, and move the content of ${shellWord(this.#home)} away`;
  }

  #refusalOfUpdate(): string | null {
    if (this.#isSourceOlder()) {
      return 'its certificates are older than those of this machine. Copy the directory again from the latest folder of meerkat init';
    }
    if (!this.isUpdate) return null;
    const { path, settings } = this.#source;
    const installed = this.#settings('zoo.cfg');
    const sinceSetUp = differingKeys(installed, this.#settings(recordName));
    const edited = differingKeys(installed, settings).filter(
      (key) => sinceSetUp.includes(key) && valuesOf(installed).has(key) && !isMembersKey(key),
    );
    if (edited.length > 0) {
      return `${this.#path('zoo.cfg')} has values of its own for ${edited.join(', ')}. Put them into ${join(path, 'zoo.cfg')} and the folder of meerkat init, or delete these lines`;
    }
    const logs = logDirectoryOf(this.#home, installed);
    if (logs === this.logDirectory || !hasLogs(logs)) return null;
    return `it changes dataLogDir, and the logs are in ${logs}. Run systemctl stop meerkat, and move log.* and a copy of historyId from version-2 there to version-2 in ${this.logDirectory}`;
  }

  /** A replacement of the authorities appends the new one, and later drops the old one. */
  #isSourceOlder(): boolean {
    const [installed, copied] = this.#certificates('members-ca.pem');
    const [own, next] = this.#memberCertificates();
    if (own && next && Date.parse(next.validFrom) < Date.parse(own.validFrom)) return true;
    const isNext = copied.includes(installed.at(-1) ?? '') && installed.includes(copied[0] ?? '');
    return installed.length > 0 && !isNext;
  }

  #hasData(): boolean {
    const logs = logDirectoryOf(this.#home, this.#settings('zoo.cfg'));
    return [this.#path('data'), logs, this.logDirectory].some(hasDatabase);
  }

  /** The certificates in a file of this machine, and in that of the directory. */
  #certificates(name: string): [string[], string[]] {
    const inFile = (bytes?: Uint8Array | null) =>
      certificatesIn(Buffer.from(bytes ?? []).toString());
    return [inFile(this.#read(name)), inFile(this.#source.files.get(name))];
  }

  #memberCertificates(): (X509Certificate | undefined)[] {
    return this.#certificates('member.pem').map(([pem]) =>
      pem === undefined ? undefined : new X509Certificate(pem),
    );
  }

  #settings(name: string): Setting[] {
    return existsSync(this.#path(name)) ? readSettings(this.#path(name)) : [];
  }

  #read(name: string): Buffer | null {
    return existsSync(this.#path(name)) ? readFileSync(this.#path(name)) : null;
  }

  #path(name: string): string {
    return join(this.#home, name);
  }
}

/** Whether a `dataDir` or `dataLogDir` has any file of a server. */
export function hasDatabase(directory: string): boolean {
  return databaseFiles(directory).length > 0;
}

function hasLogs(directory: string): boolean {
  return databaseFiles(directory).some((name) => name.startsWith('log.'));
}

function databaseFiles(directory: string): string[] {
  const path = join(directory, 'version-2');
  return existsSync(path) ? readdirSync(path) : [];
}

function logDirectoryOf(home: string, settings: readonly Setting[]): string {
  return resolve(home, valuesOf(settings).get('dataLogDir') || 'data');
}

/** Whether a server moves this key to its dynamic file. */
function isMembersKey(key: string): boolean {
  return /^(server\.|group|weight|dynamicConfigFile|peerType|secureClientPort)/.test(key);
}

function differingKeys(one: readonly Setting[], other: readonly Setting[]): string[] {
  const [a, b] = [valuesOf(one), valuesOf(other)];
  return [...new Set([...a.keys(), ...b.keys()])].filter((key) => a.get(key) !== b.get(key));
}
