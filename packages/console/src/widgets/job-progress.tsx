import type { Action } from '../data/use-action.ts';
import { formatBytes, formatNumber } from '../language/format.ts';
import { type PlainText, t } from '../language/translate.ts';

/** The server names its steps in English. */
const steps: Readonly<Record<string, PlainText>> = {
  Waiting: 'Starting',
  Planning: 'Checking',
  Checking: 'Checking',
  'Checking the plan': 'Checking',
  Reading: 'Reading',
  'Reading the ensemble': 'Reading',
  'Reading a snapshot': 'Reading a snapshot',
  'Reading the log': 'Reading the log',
  Writing: 'Writing',
  'Writing to the ensemble': 'Writing',
};

/** Shows how far the job of an action has come. Shows nothing while that is short. */
export function Progress({ action: { progress, isCancelling } }: { action: Action }) {
  if (progress === undefined) return null;
  const { name, unit, total, done } = progress;
  const step = isCancelling ? 'Cancelling' : steps[name];
  const amount = (count: number) => (unit === 'byte' ? formatBytes(count) : formatNumber(count));
  const isKnown = total !== undefined && total > 0 && done <= total;
  return (
    <div class="job" role="status">
      <progress aria-label={t('Progress')} {...(isKnown && { value: done, max: total })} />
      <span>
        {step ? t(step) : <span lang="en">{name}</span>}
        {unit && `: ${amount(done)}${isKnown ? ` / ${amount(total)}` : ''}`}
      </span>
    </div>
  );
}
