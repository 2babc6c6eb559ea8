import { adminLimits } from '../base/limits.ts';
import type { HealthState, SharedHealth } from '../base/shared-health.ts';
import type { RequestHead } from './request-rules.ts';

/**
 * Answers `/health/live`, `/health/started` and `/health/ready`; null for other requests.
 *
 * `live` fails only if a restart would help. No probe looks at lag or latency: members would drop
 * out one after another under load. An overdue sync fails only `ready`: a process cannot end while
 * it waits for a disk, and its successor would need the same disk.
 */
export function probe({ method, url = '' }: RequestHead, health: Health): ProbeAnswer | null {
  const [, name, query] = /^\/health\/(live|started|ready)(?:\?(.*))?$/.exec(url) ?? [];
  if (name === undefined || (method !== 'GET' && method !== 'HEAD')) return null;
  const { state, silenceMs, syncOverdueMs = 0 } = health;
  const disk =
    syncOverdueMs > 0
      ? ` A sync has waited for the disk for ${Math.floor(syncOverdueMs / 1000)} s.`
      : '';
  const answer = (isGood: boolean, reason: string): ProbeAnswer => ({
    status: isGood ? 200 : 503,
    body: { state, reason: reason + disk },
  });
  if (state === 'recovering') {
    const megabytes = (health.readBytes / 2 ** 20).toFixed(1);
    return answer(name === 'live', `The server is loading its data, and has read ${megabytes} MB.`);
  }
  if (name !== 'started' && silenceMs >= adminLimits.stuckMs) {
    return answer(false, `The main thread has not run for ${Math.floor(silenceMs / 1000)} s.`);
  }
  const { isReady, reason } = states[state];
  const isAccepted = state === 'read-only' && new URLSearchParams(query).get('accept') === state;
  const wait = isReady || !health.waitText ? '' : ` Waiting: ${health.waitText}.`;
  return answer(name !== 'ready' || ((isReady || isAccepted) && disk === ''), reason + wait);
}

/** The values that probes depend on. */
export type Health = Pick<SharedHealth, 'state' | 'silenceMs' | 'readBytes'> &
  Partial<Pick<SharedHealth, 'waitText' | 'syncOverdueMs'>>;

/** The response to a probe. */
export interface ProbeAnswer {
  readonly status: 200 | 503;
  readonly body: { readonly state: HealthState; readonly reason: string };
}

const states: Record<Exclude<HealthState, 'recovering'>, { isReady: boolean; reason: string }> = {
  standalone: { isReady: true, reason: 'The server serves clients.' },
  leader: { isReady: true, reason: 'The member leads a quorum.' },
  follower: { isReady: true, reason: 'The member follows the leader.' },
  observer: { isReady: true, reason: 'The member observes the leader.' },
  'read-only': { isReady: false, reason: 'The member has no leader, and serves only reads.' },
  looking: { isReady: false, reason: 'The member is looking for a leader.' },
  synchronising: { isReady: false, reason: 'A leader is elected; the member is synchronising.' },
  stopping: { isReady: false, reason: 'The server no longer serves clients.' },
};
