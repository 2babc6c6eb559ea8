import { resolve } from 'node:path';
import { ArchiveError } from '../base/archive-error.ts';
import type { ObjectStore } from '../store/ports.ts';
import { FolderStore } from './folder-store.ts';
import { withoutCredentials } from './url-credentials.ts';
import { WatchedFolder } from './watched-folder.ts';

/** Whether an address is that of S3. */
export function isBucket(address: string): boolean {
  return address.startsWith('s3://');
}

/** Returns a store without accessing it. The library for S3 is loaded only when it is needed. */
export async function openStore(address: string): Promise<ObjectStore> {
  // Messages and logs name the store by its address. A secret key can contain a slash.
  if (/^s3:\/\/[^/]*(@|:.*@)/s.test(address)) {
    throw new ArchiveError(
      `Cannot open the store: its address ${withoutCredentials(address)} has credentials. Write s3://bucket/folder, and set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY`,
    );
  }
  if (isBucket(address)) return (await import('./s3-store.ts')).S3Store.open(address);
  if (!/^\w+:\/\//.test(address)) return new FolderStore(resolve(address));
  throw new ArchiveError(
    `Cannot open the store: its address is ${withoutCredentials(address)}, expected a folder or s3://bucket/folder`,
  );
}

/** Like `openStore`, but a folder that hangs fails after a while, as a bucket does. */
export async function openWatchedStore(address: string): Promise<ObjectStore> {
  const store = await openStore(address);
  return isBucket(address) ? store : new WatchedFolder(store.address);
}
