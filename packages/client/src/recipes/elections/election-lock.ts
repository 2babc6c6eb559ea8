import type { Acl } from '../../base/acl.ts';
import { ofConstructors, validateOptions } from '../../base/option-spellings.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { LockLease } from '../locks/lock-lease.ts';
import { OrderedLock } from '../locks/ordered-lock.ts';
import type { Lease } from '../primitives/lease.ts';
import type { LostWhen } from '../primitives/lease-state.ts';
import type { WaitOptions } from '../primitives/waiting.ts';

/** Options of elections. */
export interface ElectionOptions {
  /** Identifies this candidate to others, for example by its host name. Default: ''. */
  readonly id?: string;
  /**
   * The ACL of the candidates' znodes and of missing parents. Default: the client's `defaultAcl`.
   */
  readonly acl?: Acl;
  /** Default `disconnected`: `lost` aborts as soon as the connection is lost. */
  readonly lostWhen?: LostWhen;
}

/** A candidate of an election. */
export interface Candidate {
  readonly id: string;
  readonly path: string;
  /** True for the first in the queue, whether or not it has noticed. */
  readonly isLeader: boolean;
}

/** The lock whose holder is the leader. `name` precedes the sequence numbers of its nodes. */
export function electionLock(
  zk: ZooKeeper,
  path: string,
  name: string,
  options: ElectionOptions,
): OrderedLock {
  validateOptions(options, ['id', 'acl', 'lostWhen'], ofConstructors);
  const { id = '', acl, lostWhen } = options;
  return new OrderedLock<Lease>(
    zk,
    path,
    {
      names: [name],
      node: () => ({ parent: path, name, data: id, acl }),
      lease: (node) => new LockLease(zk, node, lostWhen),
    },
    options,
  );
}

/** The candidates of an election, in order. */
export async function readCandidates(
  lock: OrderedLock,
  options: WaitOptions,
): Promise<Candidate[]> {
  const participants = await lock.participants(options);
  return participants.map(({ path, data }, index) => ({
    id: new TextDecoder().decode(data ?? undefined),
    path,
    isLeader: index === 0,
  }));
}
