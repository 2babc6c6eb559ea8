/** The fields of every line in a recorded history. */
interface Stamp {
  /** The time, ms since 1970. All processes share the clock of one machine. */
  readonly at: number;
}

/** A client's connection, as it passed over the wire; bytes in base64. */
export type ConnectionEntry = Stamp & { readonly connection: number } & (
    | { readonly opened: string; readonly client: string }
    | { readonly sent: string }
    | { readonly received: string }
    | { readonly ended: true }
  );

/**
 * A transaction in a member's log: header, record and digest; `before` null when the log does not
 * show its predecessor.
 */
export type TransactionEntry = Stamp & {
  readonly member: number;
  readonly transaction: number;
  readonly before: number | null;
  readonly bytes: string;
};

/** A member serves everything up to a transaction. */
export type ServesEntry = Stamp & { readonly member: number; readonly serves: number };

/** A member reports that it leads or follows. */
export type RoleEntry = Stamp & {
  readonly member: number;
  readonly role: 'leading' | 'following';
  readonly epoch: number;
};

/** A period without faults starts or ends. */
export type CalmEntry = Stamp & { readonly calm: boolean };

/** The end of the recording: all replies and events were delivered. */
export type SilentEntry = Stamp & { readonly silent: true };

/** A line of a recorded history. Lines with none of these keys are for people. */
export type RecordedEntry =
  ConnectionEntry | TransactionEntry | ServesEntry | RoleEntry | CalmEntry | SilentEntry;
