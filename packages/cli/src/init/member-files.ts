import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { escapeValue } from '@meerkat/server/offline';
import type { Authorities } from './authorities.ts';
import { issueCertificate } from './certificates.ts';
import { addressesOf, clientProperties } from './client-properties.ts';
import { type InitFolder, writePrivateFile } from './init-folder.ts';
import {
  adminPortOf,
  formatAddress,
  isLoopback,
  listedOf,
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

/**
 * Writes the directory of a new member, without a database. `client.properties` is its last file.
 *
 * @param settings lines of zoo.cfg that replace or follow the usual ones
 */
export async function writeMember(
  folder: InitFolder,
  member: Member,
  members: readonly Member[],
  authorities: Authorities,
  expires: Date,
  settings: readonly Setting[],
): Promise<void> {
  const usual = parseSettings(memberConfiguration(member, members));
  await writeSettings(folder.member(member.id, 'zoo.cfg'), settings.reduce(withSetting, usual));
  await writePrivateFile(folder.member(member.id, 'data/myid'), `${member.id}\n`);
  await writeMemberCertificates(folder, member, authorities, expires);
  await writeMemberTrust(folder, member, authorities);
  await writeToolProperties(folder, member, members);
}

/** Writes new keys and certificates of a member and its tools. */
export async function writeMemberCertificates(
  folder: InitFolder,
  member: Member,
  authorities: Authorities,
  expires: Date,
): Promise<void> {
  for (const { keyStore, authority } of memberStores) {
    const { key, cert } = await issueCertificate(authorities[authority].issuer, {
      commonName: `Meerkat server ${member.id}`,
      hosts: [...new Set([member.host, ...member.otherNames])],
      // Members dial each other. The certificate of the client port must not pass as a user's.
      usages: authority === 'members' ? ['serverAuth', 'clientAuth'] : ['serverAuth'],
      expires,
    });
    await writePrivateFile(folder.member(member.id, keyStore), key + cert);
  }
  // The tools repair private znodes. The key beside theirs can already write as any identity.
  const request = { commonName: superuser, hosts: [], usages: ['clientAuth'], expires } as const;
  const { key, cert } = await issueCertificate(authorities.clients.issuer, request);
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

/** Writes the trust stores of a member. */
export async function writeMemberTrust(
  folder: InitFolder,
  member: Member,
  authorities: Authorities,
): Promise<void> {
  for (const { trustStore, authority } of memberStores) {
    await writePrivateFile(folder.member(member.id, trustStore), authorities[authority].trusted);
  }
}

/** The value of a member's `server.N` line. After `;;` comes its client port with TLS. */
export function memberLine(member: Member): string {
  const { host, quorumPort, electionPort, clientPort, isObserver } = member;
  const client = isLoopback(host) ? formatAddress(host, clientPort) : clientPort;
  return `${formatAddress(host, quorumPort)}:${electionPort}${isObserver ? ':observer' : ''};;${client}`;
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

/** The lines of a member's zoo.cfg that a new member takes over: all but those about members. */
export function commonSettings(folder: InitFolder, id: number): Setting[] {
  const own =
    /^(server\.|group|weight|dynamicConfigFile|peerType|leaderPriority|(secureC|c)lientPort|admin\.(server|enableServer)|$)/;
  return readSettings(folder.member(id, 'zoo.cfg')).filter(({ key }) => !own.test(key));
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
