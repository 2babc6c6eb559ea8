import type { AuthClient } from './auth-provider.ts';

/** The rules of one kind of identity (`AuthenticationProvider.java`). */
export interface Scheme {
  /** Whether clients prove their ids. An `auth` entry of an ACL stands for all proved ids. */
  readonly isProved: boolean;
  /** Whether `matches` takes so long that its results are cached even for short ACLs. */
  readonly isSlow?: true;
  /** Whether an ACL entry applies to a client that has `id`. Default: if both are equal. */
  readonly matches?: (id: string, aclId: string) => boolean;
  /** The ids that pass every ACL. */
  readonly superusers?: readonly string[];
  /** Returns the ids that the credentials of an auth request prove. */
  authenticate(credentials: Uint8Array | null, client: AuthClient): readonly string[] | AuthRefusal;
  /** Whether an id may be stored in an ACL. */
  isValid(aclId: string): boolean;
}

/** The schemes of a server, by name. `world`, `auth` and `super` need no entry. */
export type Schemes = ReadonlyMap<string, Scheme>;

/** The failure of an auth request. The connection is closed. */
export interface AuthRefusal {
  readonly reason: string;
  /** Whether the client gets no AUTHFAILED, so that it tries another server. */
  readonly isSilent?: true;
}
