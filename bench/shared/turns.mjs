/**
 * Yields each subject once in each round. Odd rounds have the reverse order, so that no subject
 * always runs first.
 * @template Subject
 * @param {readonly Subject[]} subjects
 * @param {number} from the number of the first round, which may be negative
 * @param {number} to the number after the last round
 * @returns {Generator<{ subject: Subject, round: number }>}
 */
export function* turnsOf(subjects, from, to) {
  for (let round = from; round < to; round++) {
    const order = round % 2 === 0 ? subjects : subjects.toReversed();
    for (const subject of order) yield { subject, round };
  }
}
