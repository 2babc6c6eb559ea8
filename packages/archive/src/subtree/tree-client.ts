import type { ErrorCode } from '@meerkat/protocol';
import type { Write } from './live-tree.ts';

/**
 * The part of `ZooKeeper` from `@meerkat/client` that plans use. It is described here because
 * servers load this package, and need no client.
 */
export interface TreeClient {
  readonly lastZxid: bigint;
  sync(): Promise<void>;
  getAcl(path: string): Promise<{ readonly acl: ClientAcl; readonly stat: ClientStat }>;
  getData(path: string): Promise<{ readonly data: Uint8Array | null; readonly stat: ClientStat }>;
  getChildren(path: string): Promise<string[]>;
  setAcl(path: string, acl: ClientAcl, options: { version: number }): Promise<unknown>;
  multi(operations: readonly ClientWrite[]): Promise<unknown>;
}

/** The id and password with which a client resumes a session. */
export interface SessionTicket {
  readonly id: bigint;
  readonly password: Uint8Array;
}

/** An ACL in the form of the client. */
export type ClientAcl = readonly { perms: number; scheme: string; id: string }[];

/** An operation of a multi in the form of the client. */
export type ClientWrite =
  | Extract<Write, { op: 'setData' | 'delete' }>
  | {
      readonly op: 'create';
      readonly path: string;
      readonly data: Uint8Array | null;
      readonly acl: ClientAcl;
      readonly mode: 'persistent' | 'persistentWithTtl' | 'ephemeral' | 'container';
      readonly ttlMs?: number;
      readonly raiseTo?: number;
    };

type ClientStat = Readonly<
  Record<'version' | 'cversion' | 'aversion' | 'numChildren', number> &
    Record<'czxid' | 'mzxid' | 'ephemeralOwner', bigint>
>;

/** The fields of the client's `ZooKeeperError`. */
interface Failure {
  readonly code: ErrorCode;
  readonly multi: { readonly index: number } | null;
}

/** Returns an error if it has a code of the protocol; else null. */
export function failureOf(error: unknown): Failure | null {
  return error instanceof Error && 'multi' in error ? (error as Error & Failure) : null;
}
