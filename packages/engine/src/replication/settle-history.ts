import type { Needs } from './state/needs.ts';

type Context = Needs<'storage' | 'applier' | 'clients'> &
  Needs<'applyProposals' | 'settleTree' | 'loadEpochs' | 'onHistoryReplaced'>;

/**
 * Brings memory and disk to the same history after a role has ended: makes the files durable, or
 * loads memory from disk if it has anything else. A member stands for election only with that
 * history [ZOOKEEPER-4712].
 *
 * Logged proposals are part of that history, but stay out of the tree until a leader confirms them
 * (`applyProposals`). So if the next leader lacks them, only the log is cut.
 *
 * @param mustReload whether memory differs from the files by more than unapplied proposals
 */
export function settleHistory(context: Context, mustReload: boolean, events: SettleEvents): void {
  const { storage } = context;
  const onDurable = (): void => {
    if (events.isClosed()) return;
    context.attempt(() => {
      if (mustReload || storage.log === null) reload(context);
      // A leader's snapshot may contain parts of them already.
      else if (context.applier.isFuzzy) context.applyProposals();
      // Only a recovery can tell whether the digests or the tree are wrong.
      if (!mustReload && context.applier.isContradicted)
        return settleHistory(context, true, events);
      context.settleTree();
      events.onSettled();
    });
  };
  // The leader may have gone right after a cut or a snapshot had begun: a log that is closing
  // passes no barrier.
  storage.files.whenDurable(() => {
    if (events.isClosed()) return;
    if (mustReload || storage.log === null || storage.isClosing) storage.close(onDurable);
    else storage.barrier((error) => (error === null ? onDurable() : undefined));
  });
}

/** Connects `settleHistory` to its member. */
export interface SettleEvents {
  /** Whether the member was closed while it waited for the disk. */
  isClosed(): boolean;
  /** The history is settled. Not called after a failure of the disk. */
  onSettled(): void;
}

function reload(context: Context): void {
  context.clients.closeHeld();
  context.storage.replacement.reload();
  // A leader's snapshot can become durable after the role has ended. In the older epoch of a lost
  // disk, this member would rank below older histories and could help to elect one of them.
  context.loadEpochs();
  context.onHistoryReplaced();
}
