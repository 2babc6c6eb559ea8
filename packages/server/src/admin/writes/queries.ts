import type { Visitor } from '../base/visitor.ts';

/** Client connections from the admin thread to the replica. The admin thread numbers them. */
export interface ConnectionQueries {
  /** Opens a connection with the visitor's address and certificate, but no other identity. */
  openConnection(id: number, visitor: Visitor): void;
  writeConnection(id: number, bytes: Uint8Array): void;
  closeConnection(id: number): void;
}

/** The other direction of these connections. */
export interface ConnectionNotices {
  /** Null is the end of the connection. */
  connectionBytes: { readonly id: number; readonly bytes: Uint8Array | null };
}
