import { serverLimits } from '../../base/limits.ts';
import { CoreMeter } from './core-meter.ts';
import { forcedRules } from './forced-rules.ts';
import { LoadRule } from './load-rule.ts';
import { Placement, type PlacementHost } from './placement.ts';
import { readProcessorTimes, usableCoreCount } from './processor-times.ts';

/**
 * Creates the placement for a value of `ioThreads`. Only `auto` looks for idle cores. The variable
 * `MEERKAT_PLACEMENT` selects a rule for tests; all servers of a test run inherit it.
 */
export function createPlacement(ioThreads: number | 'auto', host: PlacementHost): Placement {
  const name = process.env.MEERKAT_PLACEMENT ?? '';
  const forced = forcedRules.get(name);
  if (forced !== undefined)
    host.log.info(
      `MEERKAT_PLACEMENT=${name} is for tests: connections move regardless of the load`,
    );
  else if (name !== '')
    host.log.warn(
      `MEERKAT_PLACEMENT=${name} is ignored; set it to random or threads, or remove it`,
    );
  const isAuto = ioThreads === 'auto';
  const otherCores = Math.max(1, usableCoreCount() - 1);
  return new Placement(host, {
    rule: forced ?? new LoadRule(),
    threadsMax: isAuto ? Math.min(otherCores, serverLimits.ioPlainThreadsMax) : ioThreads,
    cores: isAuto && forced === undefined ? new CoreMeter(readProcessorTimes) : null,
  });
}
