import type { Acl } from '@meerkat/protocol';

/** Tells a replica how much memory is left. The server measures it (`docs/reference/sizing.md`). */
export interface MemoryGuard {
  /**
   * Size that the unread replies of all clients may have, bytes. The packets for all learners get
   * twice as much. Unfinished requests, and Keeper's reads, get half of it.
   */
  readonly queueBytesMax: number;
  /**
   * Counts a write that adds data. It will be applied unless this refuses it.
   *
   * @param bytes size of the name and data that need new memory; 0 for none
   * @param acl the ACL that a znode gets; null for none
   * @returns why a member has no room for it; null when all have
   */
  admit(zxid: number, bytes: number, acl: readonly Acl[] | null): string | null;
}

/** For a replica that does not know its memory. */
export const unlimitedMemory: MemoryGuard = { queueBytesMax: Infinity, admit: () => null };
