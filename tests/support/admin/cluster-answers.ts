import type { Cluster } from '@meerkat/api';
import { until } from '../until.ts';
import { request } from './http.ts';

/** Waits until a member's description of the cluster meets a condition, and returns it. */
export function untilCluster(
  url: string,
  condition: (cluster: Cluster) => boolean,
): Promise<Cluster> {
  let last = '';
  const check = async () => {
    const response = await request(`${url}/api/v1/cluster`);
    last = response.text;
    return condition(response.json()) && response.json<Cluster>();
  };
  return until(String(condition), check, { detail: () => last });
}

/** Asks a member once whether it can be stopped. Returns the status and the reason. */
export async function safeToStop(url: string): Promise<string> {
  const response = await request(`${url}/health/safe-to-stop`);
  return `${response.status} ${response.json<{ reason: string }>().reason}`;
}

/** Waits for an answer of `safeToStop`. On a busy machine, a yes can take several attempts. */
export async function untilStopAnswer(url: string, expected: RegExp): Promise<void> {
  let last = '';
  const check = async () => {
    last = await safeToStop(url);
    return expected.test(last);
  };
  await until(`safe-to-stop answers ${expected}`, check, { detail: () => last });
}
