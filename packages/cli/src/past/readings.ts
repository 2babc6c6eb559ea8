import type { ErrorBody } from '@meerkat/api';
import { counted } from '@meerkat/api/text';
import { timeText } from '../base/time-text.ts';
import { type PastPlace, pastCommand } from './store-commands.ts';

/** Returns the lines that offer one undo for each reading of a deletion. */
export function readingsText(
  readings: NonNullable<ErrorBody['readings']>,
  place: PastPlace,
): string {
  const lines = readings.flatMap(({ change, path, time, count, otherCount }) => [
    `To take back ${counted(count, 'deletion')}${otherCount > 0 ? ` and ${counted(otherCount, 'other write')} of that session` : ''}, from ${timeText(time)} on:`,
    `  ${pastCommand(['undo', change, '--path', path], place)}`,
  ]);
  return [...lines, 'Nothing is written. Run one of the two commands to see its plan.'].join('\n');
}
