import type { Id } from '@meerkat/protocol';

/** The sender of a request. It can be an argument of a query. */
export interface Visitor {
  /** The IP address, in the form that the client ports use. */
  readonly address: string;
  readonly port: number;
  /** Whether the connection uses TLS. */
  readonly secure: boolean;
  /** The identities for ACLs. The first one is the address. */
  readonly ids: readonly Id[];
  /** The scheme of the credential that the request has brought, if any. */
  readonly scheme?: string;
}

/** Whether an address is one of this machine that no other can reach. */
export function isLoopback(address: string): boolean {
  return address.startsWith('127.') || address === '::1';
}

/** The part of a past znode that a visitor may see. */
export type Visibility = 'nothing' | 'name' | 'data';
