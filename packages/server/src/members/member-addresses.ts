import type { Clock } from '@meerkat/engine';
import { serverLimits } from '../base/limits.ts';
import { hostNames } from '../ports/host-names.ts';

/**
 * Looks up the names of all members now and at intervals, until the timers of the clock end. An
 * election may need the address of a member that was never dialled, or that has moved since.
 */
export function keepAddresses(clock: Clock, hosts: () => readonly string[]): void {
  const onTimer = (): void => {
    hostNames.refresh(hosts());
    clock.startTimer(serverLimits.lookupIntervalMs, { onTimer }, 0);
  };
  onTimer();
}
