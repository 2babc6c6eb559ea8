import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, normalize } from 'node:path';
import { isWildcardHost } from '@meerkat/engine';
import { fileLimits, readBytesSync } from '@meerkat/protocol/node';
import { ownerUri } from '@meerkat/server/members';
import { escapeValue } from '@meerkat/server/offline';
import { plainKey } from './access-settings.ts';
import { accountName } from './account-file.ts';
import type { Authorities } from './authorities.ts';
import { issueCertificate } from './certificates.ts';
import { addressesOf, clientProperties, updateAddresses } from './client-properties.ts';
import { type InitFolder, writePrivateFile } from './init-folder.ts';
import {
  adminPortOf,
  formatAddress,
  isLoopback,
  keysNameOf,
  listedOf,
  type Manifest,
  type Member,
  superuser,
} from './manifest.ts';
import {
  parseSettings,
  readSettings,
  replaceSettings,
  type Setting,
  settingOf,
  valuesOf,
  withSetting,
  writeSettings,
} from './settings-file.ts';
import {
  recordedValues,
  type SettingsRecord,
  withRecorded,
  writeRevision,
} from './settings-record.ts';

/** The files for one kind of port. */
export interface MemberStores {
  /** The prefix of its keys in zoo.cfg. */
  readonly prefix: string;
  readonly keyStore: string;
  readonly trustStore: string;
  readonly authority: keyof Authorities;
}

/** The key stores and trust stores of a member. */
export const memberStores: readonly MemberStores[] = [
  { prefix: 'ssl.', keyStore: 'server.pem', trustStore: 'clients-ca.pem', authority: 'clients' },
  {
    prefix: 'ssl.quorum.',
    keyStore: 'member.pem',
    trustStore: 'members-ca.pem',
    authority: 'members',
  },
];

/** The settings and files that a new member takes over from another one. */
export interface MemberModel {
  readonly settings: readonly Setting[];
  /** Those beside zoo.cfg, by name, such as trust stores and the key of a backup. */
  readonly files: ReadonlyMap<string, Uint8Array | string>;
}

/** Returns the model of a folder's new members. */
export function modelOf(folder: InitFolder, manifest: Manifest): MemberModel {
  const id = folder.modelId(manifest);
  const model = modelIn(folder.member(id, 'zoo.cfg'));
  if (!manifest.members[0]?.adopted) return model;
  // The tools of an adopted member sign in as the superuser does.
  const names = readdirSync(folder.user(superuser));
  const identity = names.map((name) => [name, readFileSync(folder.user(superuser, name))] as const);
  const files = new Map([...model.files, ...identity]);
  const account = folder.member(id, accountName);
  if (existsSync(account)) files.set(accountName, readFileSync(account));
  return { ...model, files };
}

/** Takes all of a zoo.cfg but the lines about members, and the files beside it that it names. */
export function modelIn(
  file: string,
  settings: readonly Setting[] = readSettings(file),
): MemberModel {
  const own = /^(server\.|group|weight|dynamicConfigFile|peerType|leaderPriority|$)/;
  const files = settings.flatMap(({ key, value }) => {
    const [name, path] = [normalize(value), join(dirname(file), value)];
    if (name !== basename(name) || key.endsWith('keyStore.location') || own.test(key)) return [];
    const isFile = statSync(path, { throwIfNoEntry: false })?.isFile() === true;
    return isFile ? [[name, readBytesSync(path, fileLimits.storeBytesMax)] as const] : [];
  });
  return { settings: settings.filter(({ key }) => !own.test(key)), files: new Map(files) };
}

/**
 * Writes the directory of a member, without keys and data. `client.properties` is its last file.
 *
 * @param recorded the settings that the member has, in place of the model's
 * @returns the lines of its zoo.cfg
 */
export async function writeMemberDirectory(
  folder: InitFolder,
  member: Member,
  members: readonly Member[],
  model: MemberModel,
  recorded: SettingsRecord | null = null,
): Promise<readonly Setting[]> {
  const path = (name: string): string => folder.member(member.id, name);
  const usual = member.adopted
    ? adoptedSettings(member, members, model.settings)
    : securedSettings(member, members, model.settings);
  const settings = recorded === null ? usual : withRecorded(usual, recorded);
  await writeSettings(path('zoo.cfg'), settings);
  if (recorded !== null) {
    // A secret of the model is no change by the operator, so `meerkat set-up` refuses a wrong one.
    const values = Object.fromEntries(recordedValues(settings));
    await writeRevision(folder.member(member.id), { ...recorded, values });
  }
  await writePrivateFile(path('data/myid'), `${member.id}\n`);
  for (const [name, bytes] of model.files) await writePrivateFile(path(name), bytes);
  await writeToolProperties(folder, member, members);
  await updateAddresses(path('client.properties'), addressesOf(members, member));
  return settings;
}

/** The settings of `meerkat init` and of the model, with all restrictions of the model. */
function securedSettings(
  own: Member,
  members: readonly Member[],
  model: readonly Setting[],
): Setting[] {
  const keys = model.map(({ key }) => plainKey(key));
  // On loopback, the addresses follow from the host, and are no choice of the operator.
  const isLocal = members.some(({ host }) => isLoopback(host));
  const isGenerated = (key: string): boolean =>
    /^(clientPort|secureClientPort$|admin\.serverPort)/.test(key) ||
    (isLocal && /^(secureClientPortAddress|admin\.(serverAddress|enableServer))$/.test(key));
  // The model of a new ensemble has only further lines.
  const isRemoved = (key: string): boolean =>
    keys.includes('dataDir') && openingKeys.test(key) && !keys.includes(key) && !isGenerated(key);
  const usual = parseSettings(memberConfiguration(own, members)).filter(
    ({ key }) => !isRemoved(key),
  );
  return model
    .filter(({ key }) => !isGenerated(key))
    .map((setting) => onMachineOf(own, setting))
    .reduce(withSetting, usual);
}

/** The keys of `meerkat init` whose defaults allow less. */
const openingKeys =
  /^(admin\.enableServer|4lw\.commands\.whitelist|X509AuthenticationProvider\.superUser)$/;

/** Replaces an address of the model's machine with the host of a member. */
function onMachineOf({ host }: Member, setting: Setting): Setting {
  const { key, value } = setting;
  const isAddress = /(PortA|^admin\.serverA)ddress$/.test(plainKey(key));
  return isAddress && !isWildcardHost(value) && !isLoopback(value) ? settingOf(key, host) : setting;
}

/** Keeps the settings of the model, but not the addresses of its machine. */
function adoptedSettings(
  own: Member,
  members: readonly Member[],
  model: readonly Setting[],
): Setting[] {
  const portKey = own.adopted === 'tls' ? 'secureClientPort' : 'clientPort';
  const settings = model.map((setting) =>
    setting.key === portKey ? settingOf(portKey, `${own.clientPort}`) : onMachineOf(own, setting),
  );
  const adminPort = `${adminPortOf(own, members)}`;
  const isUsual = (valuesOf(model).get('admin.serverPort') ?? '8080') === adminPort;
  return [
    ...(isUsual ? settings : withSetting(settings, settingOf('admin.serverPort', adminPort))),
    ...memberSettings(own.id, members),
  ];
}

/** Writes new keys and certificates of a member and its tools. */
export async function writeMemberCertificates(
  folder: InitFolder,
  member: Member,
  authorities: Authorities,
  expires: Date,
): Promise<void> {
  const uri = ownerUri(keysNameOf(member));
  for (const { keyStore, authority } of memberStores) {
    const { key, cert } = await issueCertificate(authorities[authority], {
      commonName: `Meerkat server ${member.id}`,
      hosts: [...new Set([member.host, ...member.otherNames])],
      uri,
      // Members dial each other. The certificate of the client port must not pass as a user's.
      usages: authority === 'members' ? ['serverAuth', 'clientAuth'] : ['serverAuth'],
      expires,
    });
    await writePrivateFile(folder.member(member.id, keyStore), key + cert);
  }
  // The tools repair private znodes. The key beside theirs can already write as any identity.
  const request = {
    commonName: superuser,
    hosts: [],
    uri,
    usages: ['clientAuth'],
    expires,
  } as const;
  const { key, cert } = await issueCertificate(authorities.clients, request);
  await writePrivateFile(folder.member(member.id, 'tools.pem'), key + cert);
}

/** Writes the `client.properties` of a member's tools, unless it exists. */
export async function writeToolProperties(
  folder: InitFolder,
  member: Member,
  members: readonly Member[],
): Promise<void> {
  const path = folder.member(member.id, 'client.properties');
  if (existsSync(path)) return;
  const stores = { 'keyStore.location': 'tools.pem', 'trustStore.location': 'clients-ca.pem' };
  await writePrivateFile(path, clientProperties(addressesOf(members, member), stores));
}

/**
 * The value of a member's `server.N` line. After `;` comes its client port, after `;;` with TLS.
 */
export function memberLine(member: Member): string {
  const { host, quorumPort, electionPort, clientPort, isObserver } = member;
  const client = isLoopback(host) ? formatAddress(host, clientPort) : clientPort;
  return `${formatAddress(host, quorumPort)}:${electionPort}${isObserver ? ':observer' : ''}${member.clientPart ?? `;;${client}`}`;
}

/**
 * Returns the `clientPart` of a new member. It listens on its own host where the model does, and
 * has no port in its line if the model has none: see `member/client-addresses.ts`.
 */
export function clientPartLike(model: Member, own: Member): string {
  return (model.clientPart ?? '').replace(
    /\[?([^;\]]+)\]?:(\d+)/g,
    (_, host: string, port: string) =>
      formatAddress(
        isWildcardHost(host) || isLoopback(host) ? host : own.host,
        Number(port) === model.clientPort ? own.clientPort : Number(port),
      ),
  );
}

/** Replaces the `server.N` lines in the zoo.cfg of a directory, unless a server has moved them. */
export async function updateMemberLines(
  folder: InitFolder,
  id: number,
  members: readonly Member[],
): Promise<void> {
  const path = folder.member(id, 'zoo.cfg');
  const settings = existsSync(path) ? readSettings(path) : [];
  const isMemberKey = (key: string): boolean => key.startsWith('server.');
  if (!settings.some(({ key }) => isMemberKey(key))) return;
  const before = valuesOf(settings);
  const lines = memberSettings(id, members).map((line) => {
    // The operator may have changed the client port, which ZooKeeper before 3.10 cannot read.
    const old = before.get(line.key) ?? '';
    return old.split(';')[0] === line.value.split(';')[0] ? settingOf(line.key, old) : line;
  });
  await writeSettings(path, replaceSettings(settings, isMemberKey, lines));
}

function memberSettings(ownId: number, members: readonly Member[]): Setting[] {
  const listed = listedOf(members);
  return members
    .filter((member) => member.id === ownId || listed.includes(member))
    .map((member) => settingOf(`server.${member.id}`, memberLine(member)));
}

/** The lines of zoo.cfg that earlier releases did not write, with their comments. */
export const operatingSettings: Readonly<Record<string, string>> = {
  'pathsRelativeTo=file': 'This directory can be moved, and used from any other.',
  'autopurge.purgeInterval=1': 'Hours between purges of old logs and snapshots.',
  'db.autocreate=false': 'A majority that has lost its disks does not begin an empty history.',
  'reconfigEnabled=true': 'Members can be added and removed. The server rewrites this file.',
  'admin.openTo=certificates':
    'Other machines need HTTPS. Only probes and metrics need no client certificate.',
};

/** The four-letter words that Meerkat's tools use. */
export const toolWords = 'srvr,ruok,mntr,conf,cons,hash';

function memberConfiguration(own: Member, members: readonly Member[]): string {
  const adminPort = adminPortOf(own, members);
  const lines = [
    'dataDir=data',
    'tickTime=2000',
    'initLimit=10',
    'syncLimit=5',
    'standaloneEnabled=false',
    ...memberSettings(own.id, members).map(({ text }) => text),
    `secureClientPort=${own.clientPort}`,
    ...(isLoopback(own.host) ? [`secureClientPortAddress=${own.host}`] : []),
    '',
    ...Object.entries(operatingSettings).flatMap(([line, comment]) => [`# ${comment}`, line]),
    isLoopback(own.host) ? 'admin.serverAddress=127.0.0.1' : 'admin.enableServer=true',
    ...(adminPort === 8080 ? [] : [`admin.serverPort=${adminPort}`]),
    "# The four-letter words that Meerkat's tools use.",
    `4lw.commands.whitelist=${toolWords}`,
    '',
    ...securitySettings('.'),
  ];
  return `${lines.join('\n')}\n`;
}

/** The lines of zoo.cfg that secure a member, apart from its client port. */
export function securitySettings(storeDirectory: string): string[] {
  return [
    '# Clients and members have different authorities. Changed files are loaded without a restart.',
    'sslQuorum=true',
    ...memberStores.flatMap(({ prefix, keyStore, trustStore }) => [
      `${prefix}keyStore.location=${escapeValue(join(storeDirectory, keyStore))}`,
      `${prefix}trustStore.location=${escapeValue(join(storeDirectory, trustStore))}`,
      `${prefix}clientAuth=need`,
    ]),
    '',
    '# The identity of a client is the subject of its certificate.',
    'enforce.auth.enabled=true',
    'enforce.auth.schemes=x509',
    `X509AuthenticationProvider.superUser=CN=${superuser}`,
    'maxClientCnxnsPerId=500',
    '',
    '# The files are in the directory audit of dataDir.',
    'audit.enable=true',
  ];
}
