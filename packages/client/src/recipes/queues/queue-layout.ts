import type { Acl } from '../../base/acl.ts';

/** Location and order of a queue's znodes. */
export interface QueueLayout {
  readonly path: string;
  /** The prefix of the items' names. Other children are ignored. */
  readonly prefix: string;
  readonly acl: Acl;
  /** The parent of the lock znodes of items in work; null: an item is deleted when it is taken. */
  readonly lockPath: string | null;
  /** False if a new item can come before those that are due. */
  readonly isFifo: boolean;
  /** The time until an item is due, ms; 0 if it is due. */
  readonly dueInMs: (name: string) => number;
}
