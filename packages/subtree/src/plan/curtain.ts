import { type Acl, Perms } from '@meerkat/protocol';
import { asStored } from './readers.ts';

/** Keeps the root of a subtree unreadable while the subtree is written in several parts. */
export interface Curtain {
  readonly path: string;
  /** The ACL of the root without the curtain. */
  readonly acl: readonly Acl[];
  /** Whether an earlier plan, or an interrupted run, has left the root unreadable. */
  readonly isClosed: boolean;
  /** Whether a later plan of the same repair opens it. */
  readonly staysClosed?: boolean;
}

/** Returns an ACL without READ. It grants nothing new, and its administrators can replace it. */
export function closedAcl({ acl }: Curtain): Acl[] {
  return asStored(acl.map(({ perms, id }) => ({ perms: perms & ~Perms.read, id })));
}
