import type { Id } from '@meerkat/protocol';

/**
 * Adds a scheme of identities: the default export of a module that `authProvider.N` names.
 *
 * All methods are synchronous and run on the thread that serves all clients, so they must not wait.
 * An exception, or a result of another type, counts as a refusal. Every member of an ensemble needs
 * the same providers, because the leader checks the writes of all clients.
 */
export interface AuthProvider {
  /** The name in ACLs and auth requests: up to 32 letters, digits, `_`, `.` and `-`. */
  readonly scheme: string;
  /**
   * Checks the credentials of an auth request.
   *
   * @returns the ids that the connection gains, which appear in logs and ACLs and must not contain
   *   secrets; or null, to answer AUTHFAILED and close the connection
   */
  authenticate(credentials: Uint8Array, client: AuthClient): readonly string[] | null;
  /**
   * Whether an ACL entry for `aclId` applies to a client that has `id`. Results are cached, so they
   * must depend on the arguments only.
   */
  matches(id: string, aclId: string): boolean;
  /** Whether `aclId` may be stored in an ACL. If not, the request fails with INVALIDACL. */
  isValid(aclId: string): boolean;
}

/** A client that authenticates. */
export interface AuthClient {
  /** The client's IP address. */
  readonly address: string;
  readonly port: number;
  /** Whether the connection uses TLS. */
  readonly secure: boolean;
  /** The identities so far: the address, then the certificate's subject and other proved ones. */
  readonly authIds: readonly Id[];
}
