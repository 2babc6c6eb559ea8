import type { Acl, Id } from '@meerkat/protocol';

/** Tells a replica how much memory is left. The server measures it (`docs/reference/sizing.md`). */
export interface MemoryGuard {
  /**
   * Size that the unread replies of all clients may have, bytes. The packets for all learners get
   * twice as much. Unfinished requests, and Keeper's reads, get half of it.
   */
  readonly queueBytesMax: number;
  /** Size of the kernel's buffers for all sockets, if they count against the limit, bytes. */
  readonly socketBytes: number;
  /**
   * Counts a write that adds data. It will be applied unless this refuses it.
   *
   * @param bytes growth of the name and data; 0 for none
   * @param acl the ACL that a znode gets; null for none
   * @returns why a member has no room for it; null when all have
   */
  admit(
    write: GuardedWrite,
    kind: GrowthKind,
    bytes: number,
    acl: readonly Acl[] | null,
  ): string | null;
  /** Whether an address that has `count` sessions gets another one. */
  admitsSession(count: number): boolean;
  /**
   * Whether the watches of a connection may grow to `bytes`.
   *
   * @param isRestored whether the client has had them on its last connection
   */
  admitsWatches(bytes: number, isRestored: boolean): boolean;
}

/** The transaction of a write, and its author. */
export interface GuardedWrite {
  readonly zxid: number;
  readonly timeMs: number;
  readonly sessionHi: number;
  readonly sessionLo: number;
  readonly authIds: readonly Id[];
}

/** The kind of a new znode, or the change of an existing one. */
export type GrowthKind = 'persistent' | 'ephemeral' | 'container' | 'change';

/** For a replica that does not know its memory. */
export const unlimitedMemory: MemoryGuard = {
  queueBytesMax: Infinity,
  socketBytes: 0,
  admit: () => null,
  admitsSession: () => true,
  admitsWatches: () => true,
};
