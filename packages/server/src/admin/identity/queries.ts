import type { SignInState } from '@meerkat/api';
import type { Id } from '@meerkat/protocol';
import type { Visitor } from '../base/visitor.ts';

/** The queries about the identities of visitors. */
export interface IdentityQueries {
  /** Returns the identities that a client with this certificate and credential would have. */
  identify(visitor: Visitor, credential: Credential | null): readonly Id[];
  rights(visitor: Visitor): SignInState;
  /** Throws unless the visitor may write. Records the result in the audit log. */
  admitWriter(visitor: Visitor, action: string): void;
}

/** The arguments of an auth request. */
export interface Credential {
  readonly scheme: string;
  readonly auth: Uint8Array;
}
