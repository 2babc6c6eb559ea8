import { isInSubtree } from '@meerkat/protocol';
import type { AclEntry } from '../schemas/znodes.ts';

/** The tree that an export reads: a client, or the server itself. Paths are absolute. */
export interface TreeSource {
  /** Returns a result for each path. */
  read(paths: readonly string[]): Promise<readonly (SourceZnode | Unread)[]>;
  /** Returns the names of the children in any order. */
  children(path: string): Promise<readonly string[] | Unread>;
}

/** NONODE or NOAUTH. Other failures are thrown. */
export type Unread = 'missing' | 'unreadable';

/** The results of getData and getACL. */
export interface SourceZnode {
  readonly data: Uint8Array | null;
  readonly acl: readonly AclEntry[];
  readonly version: number;
  readonly numChildren: number;
  readonly isEphemeral: boolean;
}

/** The tree that an import changes. */
export interface TreeTarget extends Pick<TreeSource, 'read'> {
  /** The server's `jute.maxbuffer`, if it is known. */
  readonly requestBytesMax?: number;
  /** Applies the writes as one multi. */
  write(writes: readonly TreeWrite[]): Promise<void>;
}

/** Creates a persistent znode, or sets data. */
export type TreeWrite = { readonly path: string; readonly data: Uint8Array | null } & (
  | { readonly op: 'create'; readonly acl: readonly AclEntry[] }
  | { readonly op: 'set'; readonly version: number }
);

/** Whether a path belongs to the server: its quotas and its configuration. */
export function isReserved(path: string): boolean {
  return isInSubtree(path, '/zookeeper');
}
