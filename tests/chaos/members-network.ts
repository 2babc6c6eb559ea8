/** The treatment of packets from one member to another. */
export type WayState =
  /** Delivers packets. */
  | 'open'
  /** Drops packets silently. */
  | 'stalled'
  /** Resets all connections and drops packets. */
  | 'cut';

/** The id of all clients. */
export const clients = 0;

/** The id of an address that no member has, for a server that is not a member. */
export const unusedPlace = 99;

/** The address of a member and the command to run its process in the network. */
export interface MemberAddress {
  readonly host: string;
  readonly launcher?: readonly [string, ...string[]];
  readonly clientPort: number;
  /** The `server.N` lines in the configuration of this member. */
  readonly servers: readonly string[];
}

/** The network between processes, with faults. */
export interface MembersNetwork {
  /** A description in one line. */
  readonly description: string;
  /** Whether the network to clients can be blocked too. */
  readonly hasClientWays: boolean;
  /** The method to slow down links; null when the machine does not support it. */
  readonly slowness: string | null;
  /** Whether the bandwidth of links can be limited. */
  readonly hasBandwidths: boolean;
  /** @param id of a member, or `unusedPlace` if the network to clients can be blocked */
  addressOf(id: number): MemberAddress;
  /** Blocks or unblocks the given directions. */
  setWays(ways: readonly (readonly [from: number, to: number])[], state: WayState): void;
  /** Slows down all packets of a member. */
  slow(id: number): void;
  /** Limits the bandwidth of all packets from or to a member, kbit/s. */
  limit(id: number, direction: 'from' | 'to', kbits: number): void;
  /** Ends all faults. */
  heal(): void;
  /** Removes the network after all members have exited. */
  close(): void;
}
