/**
 * The change of a member's files on its machine. Certificates and settings come from its directory.
 * The data and the list of members belong to the server, and are copied only for its first start.
 */
import { existsSync } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { basename, dirname, isAbsolute, join } from 'node:path';
import type { QuorumConfig } from '@meerkat/engine';
import { syncDirectory } from '@meerkat/protocol/node';
import {
  type AccessSettings,
  accessOf,
  openReconfigText,
  plainKey,
} from '../../folder/access-settings.ts';
import { writePrivateFile } from '../../folder/init-folder.ts';
import { valuesOf, writeSettings } from '../../folder/settings-file.ts';
import { optionLines, type ServerStart } from '../../folder/settings-in-force.ts';
import {
  differingKeys,
  isMembersKey,
  revised,
  revisionName,
  type SettingsRecord,
  writeRevision,
} from '../../folder/settings-record.ts';
import type { ServiceOptions } from '../../machine/unit-properties.ts';
import { databaseFiles } from './data-directories.ts';
import type { MemberDirectory } from './member-directory.ts';
import { lastName, PresentMember } from './present-member.ts';
import { refusalOfDirectory, refusalOfForeignKeys, refusalOfPlainPort } from './refusals.ts';
import { membersOf, refusalOfMembers, withStoredMembers } from './restored-members.ts';
import { type Consent, changeLines, refusalOfSettings } from './settings-change.ts';

/** The keys of the files without which a server does not start. */
const fileKeys = /(Store\.(location|passwordPath)|\.login\.config|backup\.keyFile)$/;

export class Installation {
  /** The files as they are now. */
  readonly present: PresentMember;
  readonly #source: MemberDirectory;
  readonly #options: ServiceOptions;
  /** The access to the member after the set-up. */
  readonly access: AccessSettings;
  /** The revision with the settings of the directory. */
  record: SettingsRecord;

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
    this.present = new PresentMember(home, source, service);
    this.#source = source;
    this.#options = service.options;
    this.access = accessOf(valuesOf(source.settings), service.options);
    this.record = revised(source.base, source.settings);
    this.#refuse(refusalOfDirectory(this.present, source));
  }

  /**
   * Compares the settings with the latest revision, and makes the next one of them.
   *
   * @param recorded the revision in the ensemble, if that can be read
   * @throws Error when they would remove a key, take a change back, or open the member
   */
  compare(recorded: SettingsRecord | null, consent: Consent): void {
    const last = this.present.formerOwner === null ? this.present.settingsIn(lastName) : [];
    // Earlier releases have kept no revisions.
    const own = last.length === 0 ? null : (this.present.revision() ?? revised(null, last));
    const known = [own, recorded, this.#source.base].filter((each) => each !== null);
    const [latest = null] = known.sort((a, b) => b.revision - a.revision);
    this.#refuse(refusalOfSettings(this.#source, this.present.settings(), latest, consent));
    this.#refuse(
      refusalOfForeignKeys(this.present, this.#source) ?? refusalOfPlainPort(this.present, consent),
    );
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
    const settings = this.present.mergedSettings();
    const dynamicFile = valuesOf(settings).get('dynamicConfigFile');
    const origin = dynamicFile
      ? this.present.path(dynamicFile)
      : join(this.#source.path, 'zoo.cfg');
    this.#refuse(refusalOfMembers(origin, membersOf(this.present.memberLines(settings)), stored));
  }

  /**
   * Gives the installed zoo.cfg the members of the backup. It reads only installed files, since the
   * user of the service has no access to the directory.
   */
  async takeRestoredMembers(stored: QuorumConfig): Promise<void> {
    const settings = this.present.settingsIn('zoo.cfg');
    const own = membersOf(this.present.memberLines(settings));
    const next = withStoredMembers(this.#source.id, settings, own, stored);
    if (next !== null) await writeSettings(this.present.path('zoo.cfg'), next);
  }

  /** The `backup.store`: a bucket, or an absolute path. */
  get store(): string | null {
    const store =
      valuesOf(this.#source.settings).get('backup.store') || this.#source.config.backup.store;
    return store === null || store.startsWith('s3:') ? store : this.present.path(store);
  }

  /** The directories in which the server writes, by their keys. */
  get directories(): Map<string, string> {
    const paths = new Map([
      ['dataDir', this.present.dataDirectory],
      ['dataLogDir', this.present.logDirectory],
    ]);
    return this.store !== null && isAbsolute(this.store)
      ? paths.set('backup.store', this.store)
      : paths;
  }

  /** The files that the directory names but does not bring, unless the server has them already. */
  get newOutsideFiles(): Map<string, string> {
    const present = valuesOf(this.present.settings());
    const files = [...valuesOf(this.#source.settings)].filter(
      ([key, path]) =>
        fileKeys.test(key) &&
        isAbsolute(path) &&
        dirname(path) !== this.present.home &&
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
    const hasSnapshot = databaseFiles(this.present.dataDirectory).some((name) =>
      name.startsWith('snapshot.'),
    );
    return !hasSnapshot && (this.isUpdate || this.#source.firstData.size === 0);
  }

  /** The access with the settings that the member has now. */
  get presentAccess(): AccessSettings {
    return accessOf(valuesOf(this.present.settings()), this.#options);
  }

  /** Whether this member has run or been set up here before. */
  get isUpdate(): boolean {
    return this.present.settings().length > 0;
  }

  /** Whether the tools on this machine have an identity of this ensemble. */
  get hasOwnTools(): boolean {
    return this.present.formerOwner === null && existsSync(this.present.path('client.properties'));
  }

  /** The keys that a running server may not have with the values of the directory. */
  get changedKeys(): string[] {
    const wanted = valuesOf(this.present.mergedSettings());
    const keys = differingKeys(valuesOf(this.present.settings()), wanted);
    if (!existsSync(this.present.path(lastName))) return keys;
    const recorded = differingKeys(valuesOf(this.present.settingsIn(lastName)), wanted);
    const isOfServer = this.present.keysOfServer() ?? isMembersKey;
    return [...new Set([...keys, ...recorded.filter((key) => !isOfServer(key))])];
  }

  /** A line with the old and the new value of each of those. */
  get changeLines(): string[] {
    const [installed, wanted] = [
      valuesOf(this.present.settings()),
      valuesOf(this.present.mergedSettings()),
    ];
    return changeLines(differingKeys(installed, wanted), installed, wanted);
  }

  /** The changed keys of a client port that the member takes from its line instead. */
  get ignoredKeys(): string[] {
    const isOfServer = this.present.keysOfServer();
    if (isOfServer === null || !existsSync(this.present.path(lastName))) return [];
    const [last, wanted] = [this.present.settingsIn(lastName), this.#source.settings];
    return differingKeys(valuesOf(last), valuesOf(wanted)).filter(
      (key) => isOfServer(key) && !isMembersKey(key),
    );
  }

  /** The names of the files that `writeFiles` writes. */
  get changedFiles(): string[] {
    const { hasNewerFiles } = this.present;
    return [...this.#source.files].flatMap(([name, bytes]) => {
      const own = this.present.read(name);
      return own === null || !(hasNewerFiles || own.equals(bytes)) ? name : [];
    });
  }

  /** Writes the certificates, which a running server loads. */
  async writeFiles(): Promise<void> {
    for (const name of this.changedFiles) {
      await writePrivateFile(this.present.path(name), this.#source.files.get(name) ?? '');
    }
  }

  /**
   * Deletes the settings of another member that has no data here. It comes first, so that they
   * cannot pass for this member's after an interruption.
   */
  async removeFormerOwner(): Promise<void> {
    if (this.present.formerOwner === null) return;
    for (const name of [
      'zoo.cfg.dynamic.next',
      revisionName,
      lastName,
      'zoo.cfg',
      this.present.myid,
    ]) {
      await rm(this.present.path(name), { force: true });
    }
  }

  /** Writes what a server reads at its start. None may run, because it rewrites zoo.cfg. */
  async writeSettings(): Promise<void> {
    const { id, settings } = this.#source;
    if (this.present.read(this.present.myid) === null)
      await writePrivateFile(this.present.myid, `${id}\n`);
    // A member that has lost its disk stays empty, so that its ensemble cannot begin a second time.
    if (!this.isUpdate && !this.present.hasData()) await this.#writeFirstData();
    await writeSettings(this.present.path('zoo.cfg'), this.present.mergedSettings());
    await this.writeRecord();
    await writeSettings(this.present.path(lastName), settings);
  }

  writeRecord(): Promise<void> {
    return writeRevision(this.present.home, this.record);
  }

  /** Each `version-2` gets its name when it is complete, which fails if that has any file. */
  async #writeFirstData(): Promise<void> {
    const drafts = new Set<string>();
    for (const [name, bytes] of this.#source.firstData) {
      const parent = name.startsWith('log.')
        ? this.present.logDirectory
        : this.present.dataDirectory;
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

  #refusalOfRemainingOptions(): string | null {
    const present = this.present.settings().map(({ key }) => plainKey(key));
    const keys = this.keysOnlyInOptions.filter((key) => present.includes(key));
    if (keys.length === 0) return null;
    return `it removes ${keys.join(', ')}, which the service would still get as an option. Delete that from MEERKAT_OPTS in /etc/default/meerkat, or from the unit`;
  }

  #keepReconfigClosed(before: AccessSettings, { openReconfig }: Consent): void {
    if (before.isReconfigOpen || !this.access.isReconfigOpen || openReconfig) return;
    this.#refuse(
      `${openReconfigText}. Remove skipACL from zoo.cfg and the options of the service, or set reconfigEnabled=false for all members. To allow that on purpose, pass --open-reconfig`,
    );
  }

  #refuse(reason: string | null): void {
    if (reason !== null) throw new Error(`Cannot set up ${this.#source.path}: ${reason}`);
  }
}
