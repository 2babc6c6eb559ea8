import { PacketType, type ReceivedPacket } from '@meerkat/engine';
import { formatZxid } from '@meerkat/protocol';
import { demand } from '@meerkat/world';
import type { Allowances } from '../allowances/allowances.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { lastZxidIn } from './durable-end.ts';
import type { LinkListener } from './promise-checker.ts';

/**
 * Checks that nothing of a replaced history is left in either `version-2` when a learner
 * acknowledges its leader's: no file that it has distrusted, and no file with anything beyond the
 * zxid of TRUNC or SNAP. A later recovery would mix the two histories.
 */
export class ReplacedFiles {
  /** See `LeadershipChecker.lastBefore`. */
  readonly lastBefore: (zxid: number) => number;
  readonly #distrusted = new Map<EnsembleMember, readonly HistoryFile[]>();
  readonly #onCut: CutListener;
  readonly #allowances: Allowances;

  constructor(lastBefore: (zxid: number) => number, onCut: CutListener, allowances: Allowances) {
    this.#allowances = allowances;
    this.#onCut = onCut;
    this.lastBefore = lastBefore;
  }

  /** Records that a member does not trust its present files. */
  onDistrusted(member: EnsembleMember): void {
    this.#distrusted.set(member, historyFiles(member));
  }

  /** Returns the checker for one stream of a learner. */
  onLink(learner: EnsembleMember): LinkListener {
    let before: readonly HistoryFile[] | null = null;
    let cut: Cut | null = null;
    let lastZxid = -1;
    return {
      fromLeader: ({ type, zxid }: ReceivedPacket) => {
        if (type !== PacketType.trunc && type !== PacketType.snap) return;
        cut = { type, zxid };
        this.#onCut(learner, zxid, lastZxid);
      },
      fromLearner: ({ type, zxid }: ReceivedPacket) => {
        if (type === PacketType.ackEpoch) [before, lastZxid] = [historyFiles(learner), zxid];
        if (type !== PacketType.ack || before === null) return;
        this.#check(learner, before, cut);
        before = null;
      },
    };
  }

  #check(member: EnsembleMember, before: readonly HistoryFile[], cut: Cut | null): void {
    const isLeft = ({ path, identity }: HistoryFile): boolean =>
      member.disk.identityOf(path) === identity;
    const distrusted = this.#distrusted.get(member)?.find(isLeft);
    this.#distrusted.delete(member);
    demand(distrusted === undefined, rule, () => {
      return `${member.id} still has ${distrusted?.path}, which it did not trust`;
    });
    if (cut === null) return;
    for (const { path } of before.filter(isLeft)) {
      const endZxid = lastZxidOf(member, path);
      // A snapshot of the start of an epoch is the state at the transaction before it.
      const isAtCut = cut.type === PacketType.trunc && this.lastBefore(endZxid) === cut.zxid;
      if (endZxid <= cut.zxid || isAtCut) continue;
      const mayBeDamaged = member.hasDamagedFiles && !path.includes('/snapshot.');
      demand(mayBeDamaged && this.#allowances.allow('damaged-log-after-cut'), rule, () => {
        return `${member.id} still has ${path}, which goes beyond ${formatZxid(cut.zxid)}`;
      });
    }
  }
}

/**
 * Called when a learner, whose history ends at `lastZxid`, is told to keep none after `keptZxid`.
 */
type CutListener = (learner: EnsembleMember, keptZxid: number, lastZxid: number) => void;

/** A TRUNC or SNAP. */
type Cut = Pick<ReceivedPacket, 'type' | 'zxid'>;

interface HistoryFile {
  readonly path: string;
  /** A new file may get the same name. */
  readonly identity: object | undefined;
}

function historyFiles({ disk, snapshotDirectory, logDirectory }: EnsembleMember): HistoryFile[] {
  return [...new Set([snapshotDirectory, logDirectory])].flatMap((directory) =>
    disk
      .list(directory)
      .filter((name) => /^(log|snapshot)\.[0-9a-f]+(\.gz)?$/.test(name))
      .map((name) => `${directory}/${name}`)
      .map((path) => ({ path, identity: disk.identityOf(path) })),
  );
}

function lastZxidOf({ disk }: EnsembleMember, path: string): number {
  const [, named] = path.split('/snapshot.');
  if (named !== undefined) return Number.parseInt(named, 16);
  return lastZxidIn(disk, disk.durableContent(path) ?? new Uint8Array(0));
}

const rule = 'no file of a replaced history is left';
