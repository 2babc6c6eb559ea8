import { bytesText } from '@meerkat/api/text';
import type { Extreme, TreeFigures } from '../../../past/files/tree-figures.ts';
import { assessed, critical, type Finding, ofLimit, ok, skipped, warning } from './finding.ts';
import { thresholds } from './thresholds.ts';

/** Compares the largest value and the largest list of children with `jute.maxbuffer`. */
export function checkSizes(tree: TreeFigures | null, frameBytesMax: number): Finding[] {
  if (tree === null)
    return [skipped('there is no tree to measure', 'See the check of the data files.')];
  const check = (what: string, { path, value }: Extreme, worst = critical): Finding => {
    const share = value / frameBytesMax;
    const measured = `the largest ${what} is that of ${path}: ${bytesText(value)}, ${Math.round(100 * share)} % of jute.maxbuffer`;
    if (share <= thresholds.sizeWarningShare) return ok(measured);
    const report = share <= thresholds.sizeCriticalShare ? warning : worst;
    return report(measured, 'Split it, or raise jute.maxbuffer on all servers and clients.');
  };
  // Only a client that lists that znode can fail.
  const list = { ...check('list of children', tree.largestList, warning), isAcceptable: true };
  return [check('value', tree.largestValue), assessed(list, ofLimit('childList'))];
}
