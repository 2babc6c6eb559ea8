import { recipeLimits } from '../base/limits.ts';
import type { HasPorts } from './waits.ts';

/** The reasons for which a call can wait without an end, although its client is connected. */
export type WaitReason = 'refused' | 'readOnly' | 'ownLease';

/** Tells the user why a call waits. Many calls wait for one reason, so repetitions are dropped. */
export function warnOfWait(zk: HasPorts, reason: WaitReason, message: string): void {
  const { clock, warn } = zk.ports;
  const warnedMs = warnedMsByClient.get(zk) ?? {};
  if (clock.nowMs() < (warnedMs[reason] ?? -Infinity) + recipeLimits.warningPauseMs) return;
  warnedMsByClient.set(zk, { ...warnedMs, [reason]: clock.nowMs() });
  warn?.(message);
}

/** Warns after `silentWaitMsMax`, unless the returned function is called before. */
export function warnLater(zk: HasPorts, reason: WaitReason, message: string): () => void {
  const { clock } = zk.ports;
  const warn = (): void => warnOfWait(zk, reason, message);
  const timer = clock.startTimer(recipeLimits.silentWaitMsMax, warn);
  return () => clock.cancelTimer(timer);
}

const warnedMsByClient = new WeakMap<HasPorts, Partial<Record<WaitReason, number>>>();
