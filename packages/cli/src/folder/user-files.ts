import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { shellWord } from '@meerkat/protocol';
import { fileLimits, passwordIn, readBytesSync } from '@meerkat/protocol/node';
import { ownerUri } from '@meerkat/server/members';
import { naming } from '../base/read-text.ts';
import type { Authorities } from './authorities.ts';
import { issueCertificate } from './certificates.ts';
import { addressesOf, clientProperties } from './client-properties.ts';
import { type InitFolder, writePrivateFile } from './init-folder.ts';
import { type Manifest, subtreeOf, superuser } from './manifest.ts';
import { encodePkcs12 } from './pkcs12.ts';

/** Writes a new key and certificate of a user, as PEM and as PKCS#12. The password stays. */
export async function writeUserCertificate(
  folder: InitFolder,
  name: string,
  authorities: Authorities,
  expires: Date,
): Promise<void> {
  const passwordPath = folder.user(name, 'client.password');
  if (!existsSync(passwordPath)) {
    await writePrivateFile(passwordPath, randomBytes(24).toString('hex'));
  }
  const password = naming(passwordPath, () =>
    passwordIn(readBytesSync(passwordPath, fileLimits.valueBytesMax)),
  );
  const uri = name === superuser ? ownerUri(null) : undefined;
  const request = { commonName: name, hosts: [], uri, usages: ['clientAuth'], expires } as const;
  const credential = await issueCertificate(authorities.clients, request);
  const store = await encodePkcs12(credential, name, password);
  await writePrivateFile(folder.user(name, 'client.pem'), credential.key + credential.cert);
  await writePrivateFile(folder.user(name, 'client.p12'), store);
}

/** Writes the files of a user, but no key. */
export async function writeUserDirectory(
  folder: InitFolder,
  name: string,
  layout: Layout,
): Promise<void> {
  await writePrivateFile(folder.user(name, 'ca.pem'), folder.trusted(layout, 'clients'));
  const properties = clientProperties(addressesOf(layout.members, name), userStores(''));
  await writePrivateFile(folder.user(name, 'client.properties'), properties);
  await writeInstructions(folder, name, layout);
}

/** The stores of a user for `clientProperties`. @param prefix the way to its directory */
export function userStores(prefix: string): Record<string, string> {
  return {
    'keyStore.location': `${prefix}client.p12`,
    'keyStore.passwordPath': `${prefix}client.password`,
    'trustStore.location': `${prefix}ca.pem`,
  };
}

/** Writes the `connect.txt` of a user. */
export function writeInstructions(folder: InitFolder, name: string, layout: Layout): Promise<void> {
  return writePrivateFile(folder.user(name, 'connect.txt'), instructions(name, layout));
}

type Layout = Pick<Manifest, 'members' | 'subtrees'>;

function instructions(name: string, layout: Layout): string {
  const { server: connectString, adminUrl } = addressesOf(layout.members, name);
  const subtree = subtreeOf(name, layout);
  const place =
    subtree === undefined
      ? ''
      : `You can use only ${subtree}. Add it to the connect string as a chroot, or to each path.\n`;
  return `Your identity in ACLs is x509:CN=${name}. Keep client.pem and client.password secret.
${place}Run the examples in this directory.

Shell:
  meerkat shell -server ${shellWord(connectString)} -client-configuration client.properties

  With these files in ~/.config/meerkat, the commands of meerkat need no options.

Console:
  ${adminUrl.replaceAll(',', ' ')}
  Let the browser trust ca.pem, and import client.p12 with the password in client.password.

Java:
  zkCli.sh -server ${shellWord(connectString)} -client-configuration client.properties

  Debian's zkCli.sh reports ConnectionLoss unless its class path has all /usr/share/java/netty-*.jar.

JavaScript:
  import { connect } from 'meerkat/client';
  const tls = { ca: 'ca.pem', cert: 'client.pem', key: 'client.pem' };
  const zk = await connect('${connectString}', { tls });

Python:
  from kazoo.client import KazooClient
  zk = KazooClient('${connectString}',
                   use_ssl=True, ca='ca.pem', certfile='client.pem', keyfile='client.pem')
  zk.start()
`;
}
