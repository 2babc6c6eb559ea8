import type { Random } from '../../base/ports.ts';
import type { QuorumView } from '../../quorum/quorum-view.ts';
import { drawHistoryId, type HistoryIdentity } from '../../storage/files/history-id.ts';
import type { HistoryClaim } from '../wire/history-claim.ts';
import { areForeign } from './standings.ts';

/**
 * Chooses the identity for a new epoch. An id that a quorum has stored is known to a voter of every
 * later quorum, so the newest one of them is kept.
 *
 * @param promised the claims of the learners that have accepted the epoch
 */
export function chooseIdentity(
  own: HistoryClaim,
  promised: readonly HistoryClaim[],
  view: QuorumView,
  random: Random,
): HistoryIdentity {
  const compatible = [own, ...promised].filter((claim) => !areForeign(own, claim));
  const withId = compatible.filter(({ id }) => id !== null);
  const [best] = withId.sort((a, b) => Number(b.isFinal) - Number(a.isFinal) || b.epoch - a.epoch);
  const voters = (sids: readonly number[]): number[] =>
    view.voters.filter((sid) => sids.includes(sid)).sort((a, b) => a - b);
  const restored = compatible.find(({ formerId }) => formerId !== null);
  return {
    id: best?.id ?? drawHistoryId(random),
    isFinal: best?.isFinal ?? false,
    formerId: best?.formerId ?? restored?.formerId ?? null,
    joined: voters(withId.flatMap(({ joined }) => joined)),
    keepers: voters(withId.flatMap(({ id, keepers }) => (id === best?.id ? keepers : []))),
  };
}
