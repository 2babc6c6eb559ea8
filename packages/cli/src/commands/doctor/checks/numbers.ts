import { asZxid, counterOf, epochOf, zxidMax } from '@meerkat/protocol';
import type { TreeFigures } from '../../../past/files/tree-figures.ts';
import type { Survey } from '../probes/survey.ts';
import { assessed, critical, type Finding, ofLimit, ok, skipped, warning } from './finding.ts';
import { thresholds } from './thresholds.ts';

/** Checks the zxid's counter, the epoch, and the highest sequence counter. */
export function checkNumbers(
  { own }: Pick<Survey, 'own'>,
  tree: TreeFigures | null,
  nowMs: number,
): Finding[] {
  const zxid = asZxid(own.zxid ?? tree?.zxid ?? -1);
  const { sinceMs = nowMs, transactions = 0, epochs = 0, creates = 0 } = tree?.recent ?? {};
  const perMs = (count: number) => count / Math.max(periodMsMin, nowMs - sinceMs);
  const withoutTree = skipped(
    'sequence counters and rates are unknown',
    'They need the zoo.cfg and usable data files.',
  );
  if (zxid < 0) return [withoutTree];
  const counter = usageOf(
    {
      name: 'the zxid counter',
      used: counterOf(zxid),
      max: 2 ** 32,
      perMs: perMs(transactions),
      remedy: 'Its end causes an election. To choose the time, restart the leader.',
    },
    nowMs,
  );
  // The end of the counter costs an ensemble one election, and a standalone server nothing.
  const isNear =
    own.state !== 'standalone' && counterOf(zxid) >= 2 ** 32 * thresholds.numberWarningShare;
  return [
    isNear ? assessed({ ...counter, level: 'warning' }, ofLimit('epoch')) : ok(counter.measured),
    usageOf(
      {
        name: 'the epoch',
        used: epochOf(zxid),
        max: epochOf(asZxid(zxidMax)),
        perMs: perMs(epochs),
        remedy: 'Find the cause of the elections, and copy the tree to a new ensemble.',
      },
      nowMs,
    ),
    tree === null
      ? withoutTree
      : usageOf(
          {
            name: `the sequence counter of ${tree.highestCounter.path}`,
            used: tree.highestCounter.value,
            max: 2 ** 31 - 1,
            perMs: perMs(creates),
            remedy: 'Move the application to a new parent znode.',
          },
          nowMs,
        ),
  ];
}

/** A short burst says little about the next days. */
const periodMsMin = 10_000;
const centuryMs = 100 * 365 * 86_400_000;

interface Counter {
  readonly name: string;
  readonly used: number;
  readonly max: number;
  readonly perMs: number;
  readonly remedy: string;
}

function usageOf({ name, used, max, perMs, remedy }: Counter, nowMs: number): Finding {
  const share = used / max;
  const leftMs = Math.max(0, max - used) / perMs;
  const end =
    leftMs < centuryMs
      ? `, at the present rate until ${new Date(nowMs + leftMs).toISOString().slice(0, 10)}`
      : '';
  const measured = `${name}: ${(100 * share).toFixed(1)} % used${end}`;
  if (share >= thresholds.numberCriticalShare) return critical(measured, remedy);
  const isNear = share >= thresholds.numberWarningShare || leftMs < thresholds.numberWarningMs;
  return isNear ? warning(measured, remedy) : ok(measured);
}
