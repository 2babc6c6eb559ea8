import { join } from 'node:path';
import type { Authorities } from './authorities.ts';
import { issueCertificate } from './certificates.ts';
import { type InitFolder, writePrivateFile } from './init-folder.ts';
import { formatAddress, type Member, superuser } from './manifest.ts';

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

/** Writes new keys and certificates of a member. */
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

/** The zoo.cfg of a member. */
export function memberConfiguration(own: Member, members: readonly Member[]): string {
  const isLoopback = /^(localhost|127\.[\d.]+|::1)$/.test(own.host);
  const neighbours = members.filter(({ id, host }) => host === own.host && id < own.id);
  const lines = [
    '# Paths are relative to the working directory: start the server in this directory.',
    'dataDir=data',
    'tickTime=2000',
    'initLimit=10',
    'syncLimit=5',
    'standaloneEnabled=false',
    ...members.map(
      ({ id, host, quorumPort, electionPort }) =>
        `server.${id}=${formatAddress(host, quorumPort)}:${electionPort}`,
    ),
    '',
    '# There is no client port without TLS.',
    `secureClientPort=${own.clientPort}`,
    ...(isLoopback ? [`secureClientPortAddress=${own.host}`] : []),
    '',
    '# Health, metrics and console, only for this machine. With the three further lines, the',
    "# console needs a user's certificate (client.p12), and shows the znodes of that user.",
    'admin.serverAddress=127.0.0.1',
    ...(neighbours.length > 0 ? [`admin.serverPort=${8080 + neighbours.length}`] : []),
    '#admin.forceHttps=true',
    '#admin.needClientAuth=true',
    '#admin.stores=client',
    '',
    '# meerkat init uses conf to see which certificates a member has loaded.',
    '4lw.commands.whitelist=srvr,ruok,mntr,conf',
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

/** Escapes a value for zoo.cfg, which is read as ISO 8859-1. */
export function escapeValue(text: string): string {
  return text
    .replaceAll('\\', '\\\\')
    .replace(/[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
