/** Reads what a machine already has of the member in a directory. It changes nothing. */
import { X509Certificate } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { formatMember, parseMember, type QuorumMember, readCurrentEpoch } from '@meerkat/engine';
import { isSameDirectory } from '@meerkat/server/offline';
import { plainKey } from '../../folder/access-settings.ts';
import { certificatesIn } from '../../folder/certificates.ts';
import {
  readSettings,
  replaceSettings,
  type Setting,
  settingOf,
  valuesOf,
  withSetting,
} from '../../folder/settings-file.ts';
import { readSettingsInForce, type ServerStart } from '../../folder/settings-in-force.ts';
import { isMembersKey, readRevision, type SettingsRecord } from '../../folder/settings-record.ts';
import { hasWildcard, withHostOf } from '../../folder/wildcard-hosts.ts';
import { ownerOf } from '../../machine/file-owner.ts';
import { readAsMember } from '../../machine/member-owner.ts';
import { asUserSync, type User } from '../../machine/service-user.ts';
import { diskOf } from '../../past/owned-files.ts';
import { directoriesOf, hasDatabase } from './data-directories.ts';
import type { MemberDirectory } from './member-directory.ts';

/** The zoo.cfg of the last set-up. It tells changes on the machine from those in the directory. */
export const lastName = 'zoo.cfg.set-up';

export class PresentMember {
  readonly home: string;
  readonly #source: MemberDirectory;
  /** The account that can change the files in `home`, with whose permissions root reads them. */
  readonly #owner: User | null;
  /** The member or ensemble that the files here belong to, if that is another one. */
  readonly formerOwner: string | null;
  /** The start with a zoo.cfg elsewhere, which an adopted member has until its first set-up. */
  readonly former: ServerStart | null;
  readonly dataDirectory: string;
  /** The `dataLogDir`, or else the `dataDir`. */
  readonly logDirectory: string;
  /** The zoo.cfg of the service, if that belongs to another server with data. */
  readonly otherServer: string | null;

  constructor(home: string, source: MemberDirectory, service: ServerStart) {
    const { file, options } = service;
    this.home = home;
    this.#source = source;
    this.#owner = ownerOf(home);
    [this.dataDirectory, this.logDirectory] = directoriesOf(home, source.settings);
    const isElsewhere = file !== this.path('zoo.cfg') && existsSync(file);
    const [data] = isElsewhere ? directoriesOf(dirname(file), settingsOf(service)) : [];
    const isSame = data !== undefined && isSameDirectory(data, this.dataDirectory);
    const isOther = data !== undefined && !isSame && hasDatabase(data);
    this.otherServer = isOther ? file : null;
    const isAdopted = isSame && !source.files.has('members-ca.pem');
    // The other options stay in force, whatever zoo.cfg the service reads.
    const adopted = [...options].filter(
      ([key]) => source.base?.values[plainKey(key)] !== undefined,
    );
    this.former = isAdopted ? { ...service, options: new Map(adopted) } : null;
    this.formerOwner = this.#findFormerOwner();
  }

  /** The settings that this member has now. */
  settings(): Setting[] {
    if (this.formerOwner !== null) return [];
    return this.former === null ? this.settingsIn('zoo.cfg') : settingsOf(this.former);
  }

  get settingsName(): string {
    if (this.former === null) return this.path('zoo.cfg');
    const { file, options } = this.former;
    return options.size === 0 ? file : `${file}, with the options of the service,`;
  }

  /** Whether the data has taken part in an ensemble, so that a quorum may depend on it. */
  get hasJoined(): boolean {
    return readCurrentEpoch(diskOf(this.dataDirectory), join(this.dataDirectory, 'version-2')) > 0;
  }

  /** Whether the member has stored a list of members without itself, and so has no vote. */
  get isUnlisted(): boolean {
    const installed = this.settings();
    const lines = this.memberLines(installed);
    return lines !== installed && lines.length > 0 && !this.ownLine(lines);
  }

  hasData(): boolean {
    const present = directoriesOf(this.home, this.settingsIn('zoo.cfg'));
    return [...present, this.dataDirectory, this.logDirectory].some(hasDatabase);
  }

  /** Whether the machine has newer certificates. It then keeps all its files. */
  get hasNewerFiles(): boolean {
    if (this.formerOwner !== null) return false;
    const [installed, copied] = this.#certificates('members-ca.pem');
    const [own, next] = this.#memberCertificates();
    if (own && next && Date.parse(next.validFrom) < Date.parse(own.validFrom)) return true;
    // A replacement of the authorities appends the new one, and later drops the old one.
    const isNext = copied.includes(installed.at(-1) ?? '') && installed.includes(copied[0] ?? '');
    return installed.length > 0 && !isNext;
  }

  get myid(): string {
    return join(this.dataDirectory, 'myid');
  }

  /** The settings of the directory, with the members that the server here has last known. */
  mergedSettings(): readonly Setting[] {
    const isOfServer = this.keysOfServer();
    if (isOfServer === null) return this.#source.settings;
    const members = this.settings().filter(({ key }) => isOfServer(key));
    const merged = replaceSettings(this.#source.settings, isOfServer, members);
    const [own, named] = [this.wildcardLine(), this.ownLine(this.#source.settings)];
    if (own === null || named === null) return merged;
    return withSetting(merged, settingOf(`server.${own.id}`, formatMember(withHostOf(named, own))));
  }

  /** The own line of a member before its first set-up, if that has 0.0.0.0. */
  wildcardLine(): QuorumMember | null {
    const own = this.former && this.ownLine(this.memberLines(this.settings()));
    return own !== null && hasWildcard(own) ? own : null;
  }

  ownLine(lines: readonly Setting[]): QuorumMember | null {
    const line = valuesOf(lines).get(`server.${this.#source.id}`);
    return line === undefined ? null : parseMember(this.#source.id, line);
  }

  /** The settings themselves, or those of their dynamic file. */
  memberLines(settings: readonly Setting[]): readonly Setting[] {
    const dynamicFile = valuesOf(settings).get('dynamicConfigFile');
    return dynamicFile === undefined ? settings : this.settingsIn(dynamicFile);
  }

  /** Matches the members, and the client ports in the own line; null while the server has none. */
  keysOfServer(): ((key: string) => boolean) | null {
    const installed = this.settings();
    const lines = this.memberLines(installed);
    if (lines.length === 0 || (lines === installed && !this.hasJoined)) return null;
    const own = this.ownLine(lines);
    const kinds = (['client', 'secureClient'] as const).filter((kind) => own?.[kind] !== null);
    return (key) => isMembersKey(key) || kinds.some((kind) => key.startsWith(`${kind}Port`));
  }

  settingsIn(name: string): Setting[] {
    return this.#read(name, readSettings) ?? [];
  }

  read(name: string): Buffer | null {
    return this.#read(name, (path) => readFileSync(path));
  }

  /** The revision of the last set-up; null if an earlier release has made that. */
  revision(): SettingsRecord | null {
    return this.#read('.', readRevision);
  }

  #read<T>(name: string, read: (path: string) => T): T | null {
    const path = this.path(name);
    return existsSync(path) ? asUserSync(this.#owner ?? ownerOf(path), () => read(path)) : null;
  }

  path(name: string): string {
    return resolve(this.home, name);
  }

  #findFormerOwner(): string | null {
    const [installed, copied] = this.#certificates('members-ca.pem');
    if (installed.length > 0 && !installed.some((one) => copied.includes(one))) {
      return 'another ensemble';
    }
    const id = this.read(this.myid)?.toString().trim();
    const [own, next] = this.#memberCertificates();
    if (id !== undefined && id !== `${this.#source.id}`) return `member ${id}`;
    return own === undefined || own.subject === (next ?? own).subject ? null : own.subject;
  }

  /** The certificates in a file of this machine, and in that of the directory. */
  #certificates(name: string): [string[], string[]] {
    const inFile = (bytes?: Uint8Array | null) =>
      certificatesIn(Buffer.from(bytes ?? []).toString());
    return [inFile(this.read(name)), inFile(this.#source.files.get(name))];
  }

  #memberCertificates(): (X509Certificate | undefined)[] {
    return this.#certificates('member.pem').map(([pem]) =>
      pem === undefined ? undefined : new X509Certificate(pem),
    );
  }
}

function settingsOf(start: ServerStart): Setting[] {
  return readAsMember(start.file, () => readSettingsInForce(start));
}
