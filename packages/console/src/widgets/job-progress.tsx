import type { Action } from '../data/use-action.ts';
import { formatBytes, formatNumber } from '../language/format.ts';
import { t } from '../language/translate.ts';

/** Shows how far the job of an action has come. Shows nothing while that is short. */
export function Progress({ action: { progress } }: { action: Action }) {
  if (progress === undefined) return null;
  const { name, unit, total, done } = progress;
  const amount = (count: number) => (unit === 'byte' ? formatBytes(count) : formatNumber(count));
  const isKnown = total !== undefined && total > 0 && done <= total;
  return (
    <div class="controls" role="status">
      <progress aria-label={t('Progress')} {...(isKnown && { value: done, max: total })} />
      <small>
        <span lang="en">{name}</span>
        {unit && `: ${amount(done)}${isKnown ? ` / ${amount(total)}` : ''}`}
      </small>
    </div>
  );
}
