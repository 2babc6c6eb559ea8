import { closeSync, fstatSync, openSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { fileLimits, readText } from '@meerkat/protocol/node';
import { naming } from '../base/read-text.ts';
import { memberFolder } from './client-file.ts';

/**
 * Returns the credential in the `meerkat.authFile` of a client file. The user of the service can
 * write any path and any server into the member's file, so root sends only a file of that user.
 */
export function readAuthFile(path: string, clientFile: string): string {
  const read = (file: string): string =>
    naming(path, () => readText(file, fileLimits.valueBytesMax)).trim();
  if (process.geteuid?.() !== 0 || dirname(resolve(clientFile)) !== memberFolder) return read(path);
  const descriptor = openSync(path, 'r');
  try {
    const { uid } = statSync(memberFolder);
    // By its descriptor, since the path may lead elsewhere by now.
    if (uid === 0 || fstatSync(descriptor).uid === uid) return read(`/dev/fd/${descriptor}`);
    throw new Error(
      `${JSON.stringify(path)} has another owner than ${memberFolder}, so root does not send it. Correct that key, or name a credential of root in /etc/meerkat/client.properties`,
    );
  } finally {
    closeSync(descriptor);
  }
}
