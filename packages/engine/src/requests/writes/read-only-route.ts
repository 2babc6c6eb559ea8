import { assert } from '@meerkat/protocol';
import { PendingTransactions } from './pending-transactions.ts';
import type { WriteRoute } from './write-route.ts';

/**
 * The write route of a member that serves read-only clients without a leader
 * (`ReadOnlyRequestProcessor.java`). The dispatcher answers writes with NOTREADONLY.
 */
export class ReadOnlyRoute implements WriteRoute {
  readonly pending: PendingTransactions = new PendingTransactions();
  readonly pendingBytes = 0;
  readonly largeBytes = 0;
  readonly ownsSessions = true;
  readonly isReadOnly = true;
  readonly preparesSyncs = true;

  /**
   * See `WriteRoute`. Never called: all sessions are local, and their writes are refused before.
   */
  prepare(): number {
    assert(false, 'there are no writes without a leader');
    return 0;
  }

  /** See `WriteRoute`. */
  revalidate(): void {
    assert(false, 'a replica that owns the sessions does not revalidate them');
  }

  /** See `WriteRoute`. The reads of an earlier leader's time have lost their connections. */
  confirmReads(): void {}
}
