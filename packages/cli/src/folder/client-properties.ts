import { existsSync } from 'node:fs';
import { fileLimits, plainBytes, readBytesSync } from '@meerkat/protocol/node';
import { naming } from '../base/read-text.ts';
import { writePrivateFile } from './init-folder.ts';
import {
  adminPortOf,
  connectStringOf,
  formatAddress,
  isLoopback,
  listedOf,
  type Member,
  tierOf,
} from './manifest.ts';

/** The addresses of an ensemble, each list with commas. */
export interface Addresses {
  readonly server: string;
  readonly adminUrl: string;
}

/** The addresses for the user with this name, or for the tools of a member, which comes first. */
export function addressesOf(members: readonly Member[], own: Member | string): Addresses {
  const ordered =
    typeof own === 'string'
      ? tierOf(own, members)
      : [own, ...listedOf(members).filter(({ id }) => id !== own.id)];
  const urls = ordered.map((member) => {
    const host = member === own || isLoopback(member.host) ? '127.0.0.1' : member.host;
    // Without a scheme, a command uses HTTPS if its identity has TLS.
    return `${member.adopted ? '' : 'https://'}${formatAddress(host, adminPortOf(member, members))}`;
  });
  return { server: connectStringOf(ordered), adminUrl: urls.join(',') };
}

/** The text of a `client.properties`. @param stores values by key, without `zookeeper.ssl.` */
export function clientProperties(
  addresses: Addresses,
  stores: Readonly<Record<string, string>>,
): string {
  const lines = Object.entries(stores).map(([key, value]) => `zookeeper.ssl.${key}=${value}`);
  return `# For all commands of meerkat, and for Java clients, which must run in this directory.
${addressLines(addresses)}zookeeper.client.secure=true
zookeeper.clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty
${lines.join('\n')}
# Otherwise Java 3.9 expects the name from reverse DNS in the certificate of a server's IP address.
zookeeper.fips-mode=false
`;
}

/** The lines of a `client.properties` that name the ensemble. */
export function addressLines({ server, adminUrl }: Addresses): string {
  return `meerkat.server=${server}\nmeerkat.adminUrl=${adminUrl}\n`;
}

/** Replaces the addresses in a `client.properties` that has some. All other lines stay. */
export async function updateAddresses(path: string, addresses: Addresses): Promise<void> {
  if (!existsSync(path)) return;
  const bytes = naming(path, () => plainBytes(readBytesSync(path, fileLimits.settingsBytesMax)));
  const text = bytes
    .toString('latin1')
    .replace(
      /^meerkat\.(server|adminUrl)=.*/gm,
      (_, key: keyof Addresses) => `meerkat.${key}=${addresses[key]}`,
    );
  await writePrivateFile(path, Buffer.from(text, 'latin1'));
}
