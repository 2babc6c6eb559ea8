import type { ZooKeeper } from '@meerkat/client/browser';
import {
  asZxid,
  type ChangeId,
  type ChangeLabel,
  changeIdBetween,
  changeTagBytes,
  formatSession,
  type Zxid,
} from '@meerkat/protocol';
import { multiBytes, writesBytes } from '../check/parts.ts';
import type { LiveTree, Write } from '../tree/live-tree.ts';

/** The start of a change that earlier runs have begun. */
export type ChangeStart = Pick<ChangeId, 'firstZxid'> & { readonly sessions: readonly string[] };

/** One change, and what a run has written of it so far. */
export class Written {
  readonly zxids: Zxid[] = [];
  editCount = 0;
  /** Whether a further part was sent, and may be written too. */
  isUnanswered = false;
  readonly #label: ChangeLabel;
  readonly #start: ChangeStart | undefined;
  /** The last zxid that the session had seen when it sent its first part. */
  #afterZxid: Zxid | undefined;

  /** @param start makes this run continue the change of an interrupted one */
  constructor(kind: ChangeLabel['kind'], message = '', start?: ChangeStart) {
    this.#label = { kind, message };
    this.#start = start;
  }

  /**
   * Sends one transaction of the change with its tag, and records the result. A setACL, and a value
   * that fills its request, have no room for a tag.
   */
  async send(
    tree: LiveTree,
    writes: readonly Write[],
    sender: LiveTree['write'] = tree.write,
  ): ReturnType<LiveTree['write']> {
    const tag = { ...this.#label, firstZxid: this.#start?.firstZxid ?? this.zxids[0] ?? 0 };
    const bytes = multiBytes + writesBytes(writes, tree.chroot) + changeTagBytes(tag);
    const fits = bytes <= tree.requestBytesMax;
    if (this.zxids.length === 0) this.#afterZxid = tree.lastZxid?.();
    this.isUnanswered = true;
    const outcome = await sender(fits ? writes.with(0, { ...(writes[0] as Write), tag }) : writes);
    this.isUnanswered = false;
    if ('zxid' in outcome) this.zxids.push(outcome.zxid);
    return outcome;
  }

  /**
   * Returns the id that undoes the change; null if nothing is known to be written.
   *
   * A part without an answer is written before the next request of its session, or never. So the id
   * includes that part if the session still answers. Otherwise the id is not `isWhole`.
   */
  async changeId(
    client: Pick<ZooKeeper, 'sessionId' | 'lastZxid' | 'sync'>,
  ): Promise<(ChangeId & { readonly isWhole: boolean }) | null> {
    const isBounded =
      this.isUnanswered &&
      (await client.sync().then(
        () => true,
        () => false,
      ));
    const lastZxid = isBounded ? asZxid(Number(client.lastZxid)) : this.zxids.at(-1);
    const firstZxid =
      this.#start?.firstZxid ?? this.zxids[0] ?? (this.#afterZxid && asZxid(this.#afterZxid + 1));
    if (!firstZxid || lastZxid === undefined || lastZxid < firstZxid) return null;
    const sessions = new Set(this.#start?.sessions).add(formatSession(client.sessionId));
    // The ends of such a range may be transactions of other sessions.
    if (isBounded) return { firstZxid, lastZxid, sessions: [...sessions], isWhole: true };
    return { ...changeIdBetween(firstZxid, lastZxid, [...sessions]), isWhole: !this.isUnanswered };
  }
}
