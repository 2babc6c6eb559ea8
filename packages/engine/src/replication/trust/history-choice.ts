import type { Random } from '../../base/ports.ts';
import { voterListOf } from '../../quorum/voter-list.ts';
import { drawHistoryId, type HistoryIdentity, markFork } from '../../storage/files/history-id.ts';
import type { HistoryClaim } from '../wire/history-claim.ts';
import { areForeign } from './lineage.ts';
import type { Standings } from './standings.ts';

export interface NewEpoch {
  readonly epoch: number;
  readonly isFork: boolean;
}

/**
 * Chooses the identity for a new epoch. An id that a quorum has stored is known to a voter of every
 * later quorum, so the newest one of them is kept. The lineage is the leader's, like the history.
 *
 * @param promised the claims of the learners that have accepted the epoch
 */
export function chooseIdentity(
  { evidence: { own }, view, lists }: Standings,
  promised: readonly HistoryClaim[],
  { epoch, isFork }: NewEpoch,
  random: Random,
): HistoryIdentity {
  const compatible = [own, ...promised].filter((claim) => !areForeign(own, claim));
  const withId = compatible.filter(({ id }) => id !== null);
  const [best] = withId.sort((a, b) => Number(b.isFinal) - Number(a.isFinal) || b.epoch - a.epoch);
  const voters = (sids: readonly number[]): number[] =>
    view.voters.filter((sid) => sids.includes(sid)).sort((a, b) => a - b);
  const same = withId.filter(({ id }) => id === best?.id);
  const remembered = (sid: number): number =>
    Math.max(...same.map(({ memory }) => memory[sid] ?? 0));
  const known = voters(same.flatMap(({ memory }) => Object.keys(memory).map(Number)));
  // Two foundings differ from their beginning, whichever epochs they have got.
  const forkEpoch = own.epoch === 0 ? 1 : epoch;
  const alike = compatible.filter((each) => each.marks.join() === own.marks.join());
  const marks = own.marks.length > 0 ? own.marks : marksOfEpoch(own, promised);
  const restored = compatible.find(({ formerId }) => formerId !== null);
  return {
    id: best?.id ?? drawHistoryId(random),
    isFinal: best?.isFinal ?? false,
    formerId: best?.formerId ?? restored?.formerId ?? null,
    joined: voters(withId.flatMap(({ joined }) => joined)),
    keepers: voters(same.flatMap(({ keepers }) => keepers)),
    lists: [...(isFork ? [] : lists.stored), view.current].map(voterListOf),
    marks: isFork || marks.length === 0 ? markFork(own, forkEpoch, drawHistoryId(random)) : marks,
    quorumEpoch: Math.max(...alike.map(({ quorumEpoch }) => quorumEpoch)),
    memory: Object.fromEntries(known.map((sid) => [sid, remembered(sid)])),
  };
}

/**
 * Returns the marks for a member that has lost its own in a crash right after a snapshot: those of
 * the other members of its epoch, if they agree. Files that have run standalone, or were copied,
 * have no `ownEpoch`.
 */
function marksOfEpoch(own: HistoryClaim, promised: readonly HistoryClaim[]): HistoryClaim['marks'] {
  if (!own.isFinal || own.ownEpoch === 0) return [];
  const [first = [], ...others] = promised
    .filter(
      ({ id, ownEpoch, marks }) => id === own.id && ownEpoch === own.ownEpoch && marks.length > 0,
    )
    .map(({ marks }) => marks);
  return others.every((marks) => marks.join() === first.join()) ? first : [];
}
