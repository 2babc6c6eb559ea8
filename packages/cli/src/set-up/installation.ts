/**
 * The files of a member on its machine. Certificates and settings come from the member's directory.
 * The data and the list of members belong to the server, and are copied only for its first start.
 */
import { X509Certificate } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { basename, dirname, isAbsolute, join, resolve } from 'node:path';
import {
  formatMember,
  parseMember,
  type QuorumConfig,
  type QuorumMember,
  readCurrentEpoch,
} from '@meerkat/engine';
import { syncDirectory } from '@meerkat/protocol/node';
import { NodeDisk } from '@meerkat/server/offline';
import {
  type AccessSettings,
  accessOf,
  openReconfigText,
  plainKey,
} from '../init/access-settings.ts';
import { certificatesIn } from '../init/certificates.ts';
import { writePrivateFile } from '../init/init-folder.ts';
import {
  readSettings,
  replaceSettings,
  type Setting,
  settingOf,
  valuesOf,
  withSetting,
  writeSettings,
} from '../init/settings-file.ts';
import { optionLines, readSettingsInForce, type ServerStart } from '../init/settings-in-force.ts';
import {
  differingKeys,
  isMembersKey,
  readRevision,
  recordedValues,
  revised,
  revisionName,
  type SettingsRecord,
  writeRevision,
} from '../init/settings-record.ts';
import { hasWildcard, listenOnAllKey, wildcardRemedy, withHostOf } from '../init/wildcard-hosts.ts';
import type { ServiceOptions } from '../service/unit-properties.ts';
import type { MemberDirectory } from './member-directory.ts';
import { membersOf, refusalOfMembers, withStoredMembers } from './restored-members.ts';
import { type Consent, changeLines, refusalOfSettings } from './settings-change.ts';

/** The zoo.cfg of the last set-up. It tells changes on the machine from those in the directory. */
const lastName = 'zoo.cfg.set-up';

/** The keys of the files without which a server does not start. */
const fileKeys = /(Store\.(location|passwordPath)|\.login\.config|backup\.keyFile)$/;

export class Installation {
  readonly #home: string;
  readonly #source: MemberDirectory;
  /** The member or ensemble that the files here belong to, if that is another one. */
  readonly #formerOwner: string | null;
  /** The start with a zoo.cfg elsewhere, which an adopted member has until its first set-up. */
  readonly #former: ServerStart | null;
  readonly #options: ServiceOptions;
  /** The access to the member after the set-up. */
  readonly access: AccessSettings;
  /** The revision with the settings of the directory. */
  record: SettingsRecord;
  readonly dataDirectory: string;
  /** The `dataLogDir`, or else the `dataDir`. */
  readonly logDirectory: string;

  /**
   * @param service the present start of the server
   * @throws Error when the directory must not replace the files in `home`
   */
  constructor(
    home: string,
    source: MemberDirectory,
    service: ServerStart = {
      file: join(home, 'zoo.cfg'),
      options: new Map(),
      workingDirectory: '/',
    },
  ) {
    const { file: serviceFile, options } = service;
    this.#options = options;
    this.access = accessOf(valuesOf(source.settings), options);
    this.#home = home;
    this.#source = source;
    this.record = revised(source.base, source.settings);
    [this.dataDirectory, this.logDirectory] = directoriesOf(home, source.settings);
    const isElsewhere = serviceFile !== this.#path('zoo.cfg') && existsSync(serviceFile);
    const [data] = isElsewhere
      ? directoriesOf(dirname(serviceFile), readSettingsInForce(service))
      : [];
    if (data !== undefined && data !== this.dataDirectory && hasDatabase(data)) {
      this.#refuse(
        `the service has the data of another server, that of ${serviceFile}. To keep it, see docs/guides/migrating.md#adopt-the-ensemble. ${reuseAdvice}`,
      );
    }
    const isAdopted = data === this.dataDirectory && !source.files.has('members-ca.pem');
    // The other options stay in force, whatever zoo.cfg the service reads.
    const adopted = [...options].filter(
      ([key]) => source.base?.values[plainKey(key)] !== undefined,
    );
    this.#former = isAdopted ? { ...service, options: new Map(adopted) } : null;
    this.#formerOwner = this.#findFormerOwner();
    this.#refuse(this.#formerOwner === null ? this.#refusalOfUpdate() : this.#refusalOfTakeover());
    this.#refuse(this.#refusalWithoutKeys() ?? this.#refusalOfWildcard());
  }

  /**
   * Compares the settings with the latest revision, and makes the next one of them.
   *
   * @param recorded the revision in the ensemble, if that can be read
   * @throws Error when they would remove a key, take a change back, or open the member
   */
  compare(recorded: SettingsRecord | null, consent: Consent): void {
    const last = this.#formerOwner === null ? this.#settings(lastName) : [];
    // Earlier releases have kept no revisions.
    const own = last.length === 0 ? null : (readRevision(this.#home) ?? revised(null, last));
    const known = [own, recorded, this.#source.base].filter((each) => each !== null);
    const [latest = null] = known.sort((a, b) => b.revision - a.revision);
    this.#refuse(refusalOfSettings(this.#source, this.#installed(), latest, consent));
    this.#refuse(this.#refusalOfForeignKeys() ?? this.#refusalOfPlainPort(consent));
    this.#refuse(this.#refusalOfRemainingOptions());
    const elsewhere = recorded ? Object.entries(recorded.values) : valuesOf(this.#source.settings);
    // No record has the options. A member that returns on a new disk is taken to have had them.
    const before = accessOf(elsewhere, recorded || consent.restore ? this.#options : undefined);
    this.#keepReconfigClosed(this.isUpdate ? this.presentAccess : before, consent);
    this.record = revised(latest, this.#source.settings);
  }

  /** Does the same before a restore, when only the backup has the revision. */
  compareRestored(recorded: SettingsRecord, consent: Consent): void {
    this.#refuse(refusalOfSettings(this.#source, null, recorded, consent));
    this.#keepReconfigClosed(accessOf(Object.entries(recorded.values), this.#options), consent);
    this.record = revised(recorded, this.#source.settings);
  }

  /** @throws Error when the backup has other voters than this member */
  compareRestoredMembers(stored: QuorumConfig): void {
    const settings = this.#mergedSettings();
    const dynamicFile = valuesOf(settings).get('dynamicConfigFile');
    const origin = dynamicFile ? this.#path(dynamicFile) : join(this.#source.path, 'zoo.cfg');
    this.#refuse(refusalOfMembers(origin, membersOf(this.#memberLines(settings)), stored));
  }

  /**
   * Gives the installed zoo.cfg the members of the backup. It reads only installed files, since the
   * user of the service has no access to the directory.
   */
  async takeRestoredMembers(stored: QuorumConfig): Promise<void> {
    const settings = this.#settings('zoo.cfg');
    const own = membersOf(this.#memberLines(settings));
    const next = withStoredMembers(this.#source.id, settings, own, stored);
    if (next !== null) await writeSettings(this.#path('zoo.cfg'), next);
  }

  /** The `backup.store`: a bucket, or an absolute path. */
  get store(): string | null {
    const store =
      valuesOf(this.#source.settings).get('backup.store') || this.#source.config.backup.store;
    return store === null || store.startsWith('s3:') ? store : this.#path(store);
  }

  /** The directories in which the server writes, by their keys. */
  get directories(): Map<string, string> {
    const paths = new Map([
      ['dataDir', this.dataDirectory],
      ['dataLogDir', this.logDirectory],
    ]);
    return this.store !== null && isAbsolute(this.store)
      ? paths.set('backup.store', this.store)
      : paths;
  }

  /** The files that the directory names but does not bring, unless the server has them already. */
  get newOutsideFiles(): Map<string, string> {
    const present = valuesOf(this.#installed());
    const files = [...valuesOf(this.#source.settings)].filter(
      ([key, path]) =>
        fileKeys.test(key) &&
        isAbsolute(path) &&
        dirname(path) !== this.#home &&
        path !== present.get(key),
    );
    return new Map(files);
  }

  /** The keys that the service has as options, and the directory has not. */
  get keysOnlyInOptions(): string[] {
    return optionLines(this.#options, this.#source.settings).map(({ key }) => key);
  }

  /** Whether the member has no data after the set-up. */
  get staysEmpty(): boolean {
    const hasSnapshot = databaseFiles(this.dataDirectory).some((name) =>
      name.startsWith('snapshot.'),
    );
    return !hasSnapshot && (this.isUpdate || this.#source.firstData.size === 0);
  }

  /** The access with the settings that the member has now. */
  get presentAccess(): AccessSettings {
    return accessOf(valuesOf(this.#installed()), this.#options);
  }

  /** Whether this member has run or been set up here before. */
  get isUpdate(): boolean {
    return this.#installed().length > 0;
  }

  /** Whether the tools on this machine have an identity of this ensemble. */
  get hasOwnTools(): boolean {
    return this.#formerOwner === null && existsSync(this.#path('client.properties'));
  }

  /** Whether the data has taken part in an ensemble, so that a quorum may depend on it. */
  get hasJoined(): boolean {
    return readCurrentEpoch(new NodeDisk(), join(this.dataDirectory, 'version-2')) > 0;
  }

  /** The keys that a running server may not have with the values of the directory. */
  get changedKeys(): string[] {
    const wanted = valuesOf(this.#mergedSettings());
    const keys = differingKeys(valuesOf(this.#installed()), wanted);
    if (!existsSync(this.#path(lastName))) return keys;
    const recorded = differingKeys(valuesOf(this.#settings(lastName)), wanted);
    const isOfServer = this.#keysOfServer() ?? isMembersKey;
    return [...new Set([...keys, ...recorded.filter((key) => !isOfServer(key))])];
  }

  /** A line with the old and the new value of each of those. */
  get changeLines(): string[] {
    const [installed, wanted] = [valuesOf(this.#installed()), valuesOf(this.#mergedSettings())];
    return changeLines(differingKeys(installed, wanted), installed, wanted);
  }

  /** The changed keys of a client port that the member takes from its line instead. */
  get ignoredKeys(): string[] {
    const isOfServer = this.#keysOfServer();
    if (isOfServer === null || !existsSync(this.#path(lastName))) return [];
    const [last, wanted] = [this.#settings(lastName), this.#source.settings];
    return differingKeys(valuesOf(last), valuesOf(wanted)).filter(
      (key) => isOfServer(key) && !isMembersKey(key),
    );
  }

  /** Whether the machine has newer certificates. It then keeps all its files. */
  get hasNewerFiles(): boolean {
    if (this.#formerOwner !== null) return false;
    const [installed, copied] = this.#certificates('members-ca.pem');
    const [own, next] = this.#memberCertificates();
    if (own && next && Date.parse(next.validFrom) < Date.parse(own.validFrom)) return true;
    // A replacement of the authorities appends the new one, and later drops the old one.
    const isNext = copied.includes(installed.at(-1) ?? '') && installed.includes(copied[0] ?? '');
    return installed.length > 0 && !isNext;
  }

  /** The names of the files that `writeFiles` writes. */
  get changedFiles(): string[] {
    const { hasNewerFiles } = this;
    return [...this.#source.files].flatMap(([name, bytes]) => {
      const own = this.#read(name);
      return own === null || !(hasNewerFiles || own.equals(bytes)) ? name : [];
    });
  }

  /** Writes the certificates, which a running server loads. */
  async writeFiles(): Promise<void> {
    for (const name of this.changedFiles) {
      await writePrivateFile(this.#path(name), this.#source.files.get(name) ?? '');
    }
  }

  /**
   * Deletes the settings of another member that has no data here. It comes first, so that they
   * cannot pass for this member's after an interruption.
   */
  async removeFormerOwner(): Promise<void> {
    if (this.#formerOwner === null) return;
    for (const name of ['zoo.cfg.dynamic.next', revisionName, lastName, 'zoo.cfg', this.#myid]) {
      await rm(this.#path(name), { force: true });
    }
  }

  /** Writes what a server reads at its start. None may run, because it rewrites zoo.cfg. */
  async writeSettings(): Promise<void> {
    const { id, settings } = this.#source;
    if (this.#read(this.#myid) === null) await writePrivateFile(this.#myid, `${id}\n`);
    // A member that has lost its disk stays empty, so that its ensemble cannot begin a second time.
    if (!this.isUpdate && !this.#hasData()) await this.#writeFirstData();
    await writeSettings(this.#path('zoo.cfg'), this.#mergedSettings());
    await this.writeRecord();
    await writeSettings(this.#path(lastName), settings);
  }

  writeRecord(): Promise<void> {
    return writeRevision(this.#home, this.record);
  }

  /** Each `version-2` gets its name when it is complete, which fails if that has any file. */
  async #writeFirstData(): Promise<void> {
    const drafts = new Set<string>();
    for (const [name, bytes] of this.#source.firstData) {
      const parent = name.startsWith('log.') ? this.logDirectory : this.dataDirectory;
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
    const isOfServer = this.#keysOfServer();
    if (isOfServer === null) return this.#source.settings;
    const members = this.#installed().filter(({ key }) => isOfServer(key));
    const merged = replaceSettings(this.#source.settings, isOfServer, members);
    const [own, named] = [this.#wildcardLine(), this.#ownLine(this.#source.settings)];
    if (own === null || named === null) return merged;
    return withSetting(merged, settingOf(`server.${own.id}`, formatMember(withHostOf(named, own))));
  }

  /** The own line of a member before its first set-up, if that has 0.0.0.0. */
  #wildcardLine(): QuorumMember | null {
    const own = this.#former && this.#ownLine(this.#memberLines(this.#installed()));
    return own !== null && hasWildcard(own) ? own : null;
  }

  #ownLine(lines: readonly Setting[]): QuorumMember | null {
    const line = valuesOf(lines).get(`server.${this.#source.id}`);
    return line === undefined ? null : parseMember(this.#source.id, line);
  }

  /** The settings themselves, or those of their dynamic file. */
  #memberLines(settings: readonly Setting[]): readonly Setting[] {
    const dynamicFile = valuesOf(settings).get('dynamicConfigFile');
    return dynamicFile === undefined ? settings : this.#settings(dynamicFile);
  }

  /** Matches the members, and the client ports in the own line; null while the server has none. */
  #keysOfServer(): ((key: string) => boolean) | null {
    const installed = this.#installed();
    const lines = this.#memberLines(installed);
    if (lines.length === 0 || (lines === installed && !this.hasJoined)) return null;
    const own = this.#ownLine(lines);
    const kinds = (['client', 'secureClient'] as const).filter((kind) => own?.[kind] !== null);
    return (key) => isMembersKey(key) || kinds.some((kind) => key.startsWith(`${kind}Port`));
  }

  #findFormerOwner(): string | null {
    const [installed, copied] = this.#certificates('members-ca.pem');
    if (installed.length > 0 && !installed.some((one) => copied.includes(one))) {
      return 'another ensemble';
    }
    const id = this.#read(this.#myid)?.toString().trim();
    const [own, next] = this.#memberCertificates();
    if (id !== undefined && id !== `${this.#source.id}`) return `member ${id}`;
    return own === undefined || own.subject === (next ?? own).subject ? null : own.subject;
  }

  #refusalOfTakeover(): string | null {
    if (!this.#hasData()) return null;
    const remedy =
      this.#formerOwner === 'another ensemble'
        ? ', or the directory is from before a replacement of the authorities. Copy the directory of this machine from the latest folder'
        : '. Use its directory';
    return `this machine has the data of ${this.#formerOwner}${remedy}. ${reuseAdvice}`;
  }

  #refusalOfUpdate(): string | null {
    if (!this.isUpdate) return null;
    const { path, settings, base } = this.#source;
    const installed = this.#installed();
    const own = recordedValues(installed);
    const last = existsSync(this.#path(lastName))
      ? recordedValues(this.#settings(lastName))
      : new Map(Object.entries(base?.values ?? {}));
    const edited = differingKeys(own, recordedValues(settings)).filter(
      (key) => own.has(key) && own.get(key) !== last.get(key),
    );
    if (edited.length > 0) {
      return `${this.#installedName} has values of its own for ${edited.join(', ')}. Put them into ${join(path, 'zoo.cfg')} and the folder of meerkat init, or delete these lines`;
    }
    const [data, logs] = directoriesOf(this.#home, installed);
    if (data !== this.dataDirectory && hasDatabase(data)) {
      return `it changes dataDir, and the data is in ${data}. Correct its zoo.cfg`;
    }
    if (logs === this.logDirectory || !hasLogs(logs)) return null;
    return `it changes dataLogDir, and the logs are in ${logs}. Run systemctl stop meerkat, and move log.* and a copy of historyId from version-2 there to version-2 in ${this.logDirectory}`;
  }

  /** An adoption gives all directories the keys of one member, which may be the most open one. */
  #refusalOfForeignKeys(): string | null {
    if (this.#former === null || !this.hasJoined) return null;
    const { base, path } = this.#source;
    const [own, wanted] = [valuesOf(this.#installed()), recordedValues(this.#mergedSettings())];
    const keys = [...wanted.keys()].filter(
      (key) => !own.has(key) && wanted.get(key) === base?.values[key],
    );
    if (keys.length === 0) return null;
    return `it has ${keys.join(', ')} from the member on which the ensemble was adopted, and ${this.#installedName} has not. Delete these lines from ${join(path, 'zoo.cfg')} and the folder of meerkat init, or add them to that file`;
  }

  #refusalOfWildcard(): string | null {
    const own = this.#wildcardLine();
    if (own === null) return null;
    const problem = `server.${own.id} has the address ${own.addresses[0]?.host} on this machine`;
    const dynamicFile = valuesOf(this.#installed()).get('dynamicConfigFile');
    if (dynamicFile !== undefined) return `${problem}. ${wildcardRemedy(dynamicFile)}`;
    if (this.#source.host === null) return null;
    return `${problem}. To keep listening on all addresses, add ${listenOnAllKey}=true to its zoo.cfg`;
  }

  #refusalOfRemainingOptions(): string | null {
    const present = this.#installed().map(({ key }) => plainKey(key));
    const keys = this.keysOnlyInOptions.filter((key) => present.includes(key));
    if (keys.length === 0) return null;
    return `it removes ${keys.join(', ')}, which the service would still get as an option. Delete that from MEERKAT_OPTS in /etc/default/meerkat, or from the unit`;
  }

  /** The directory keeps the key of a port that `reconfig` has closed. */
  #refusalOfPlainPort({ revert = [] }: Consent): string | null {
    const [last, present, next] = [
      this.#settings(lastName),
      this.#installed(),
      this.#mergedSettings(),
    ].map((settings) => valuesOf(settings).has('clientPort'));
    if (!last || present || !next || !this.#keysOfServer() || revert.includes('clientPort'))
      return null;
    return 'it would open clientPort, which this member has closed. Delete that key from its zoo.cfg. To open it on purpose, pass --revert clientPort';
  }

  #keepReconfigClosed(before: AccessSettings, { openReconfig }: Consent): void {
    if (before.isReconfigOpen || !this.access.isReconfigOpen || openReconfig) return;
    this.#refuse(
      `${openReconfigText}. Remove skipACL from zoo.cfg and the options of the service, or set reconfigEnabled=false for all members. To allow that on purpose, pass --open-reconfig`,
    );
  }

  /** A folder that was updated or rebuilt has no keys for some members. */
  #refusalWithoutKeys(): string | null {
    const { files } = this.#source;
    const hasOwn = this.#formerOwner === null && existsSync(this.#path('member.pem'));
    if (!files.has('members-ca.pem') || files.has('member.pem') || hasOwn) return null;
    return 'it has no member.pem, and neither has this machine. Run meerkat init --renew on its folder, and copy the directory again';
  }

  #refuse(reason: string | null): void {
    if (reason !== null) throw new Error(`Cannot set up ${this.#source.path}: ${reason}`);
  }

  /** The settings that this member has now. */
  #installed(): Setting[] {
    if (this.#formerOwner !== null) return [];
    return this.#former === null ? this.#settings('zoo.cfg') : readSettingsInForce(this.#former);
  }

  get #installedName(): string {
    if (this.#former === null) return this.#path('zoo.cfg');
    const { file, options } = this.#former;
    return options.size === 0 ? file : `${file}, with the options of the service,`;
  }

  get #myid(): string {
    return join(this.dataDirectory, 'myid');
  }

  #hasData(): boolean {
    const present = directoriesOf(this.#home, this.#settings('zoo.cfg'));
    return [...present, this.dataDirectory, this.logDirectory].some(hasDatabase);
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
    return resolve(this.#home, name);
  }
}

/** Whether a `dataDir` or `dataLogDir` has any file of a server. */
function hasDatabase(directory: string): boolean {
  return databaseFiles(directory).length > 0;
}

function hasLogs(directory: string): boolean {
  return databaseFiles(directory).some((name) => name.startsWith('log.'));
}

function databaseFiles(directory: string): string[] {
  const path = join(directory, 'version-2');
  return existsSync(path) ? readdirSync(path) : [];
}

function directoriesOf(base: string, settings: readonly Setting[]): [data: string, logs: string] {
  const values = valuesOf(settings);
  const data = values.get('dataDir') || 'data';
  return [resolve(base, data), resolve(base, values.get('dataLogDir') || data)];
}

const reuseAdvice =
  'To use this machine for another member, see docs/guides/maintenance.md#remove-a-member';
