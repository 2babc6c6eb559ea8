import type { EventType, JuteReader, OpCode } from '@meerkat/protocol';
import type { LimitRule } from './rule-format.ts';

export type Rates = Pick<LimitRule, 'requestsPerSecond' | 'bytesPerSecond'>;

/** All rules that apply to the identities of a client. Paths are `bytes[start, end)`. */
export interface ClientRules {
  readonly isBlocked: boolean;
  /** Whether it is kept in some subtrees. */
  readonly isConfined: boolean;
  /** Whether some paths are closed to it: it is confined, or other users have reserved them. */
  readonly hidesPaths: boolean;
  /** Names the subtrees that it is confined to, in order to compare them; '' for none. */
  readonly readable: string;
  /** The lowest rates of its limits; null without a limit. */
  readonly limit: Rates | null;
  /** Whether it may read a znode. The ACL applies as well. */
  mayRead(bytes: Uint8Array, start: number, end: number): boolean;
  /** Whether it may change a znode. */
  mayChange(bytes: Uint8Array, start: number, end: number): boolean;
  /** Whether it may learn that a znode exists: one that it may read, or an ancestor of one. */
  maySee(bytes: Uint8Array, start: number, end: number): boolean;
  /** Whether it may get a watch event. */
  mayNotify(type: EventType, bytes: Uint8Array, start: number, end: number): boolean;
  /**
   * Whether it may send a write. False for one that does not decode.
   *
   * @param reader positioned at the record, before and after the call
   */
  mayWrite(type: OpCode, reader: JuteReader): boolean;
  /** Counts requests and bytes. Returns the time until its limits allow more, ms; 0 for none. */
  spend(requests: number, bytes: number, nowMs: number): number;
}
