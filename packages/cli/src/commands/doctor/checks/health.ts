import type { Cluster } from '@meerkat/api';
import { healthFindings, paragraph, summaryText } from '@meerkat/api/text';
import { printable } from '../../../base/terminal/printable.ts';
import { type Check, type Finding, skipped, withLevelOf } from './finding.ts';

/**
 * Shows the health as the server assesses it, with the same level as `meerkat status`.
 *
 * @param cluster or the reason why no member has told
 */
export function checkHealth(cluster: Cluster | string): Finding[] {
  if (typeof cluster === 'string') {
    return [
      skipped(
        `the health and the certificates are unknown: ${cluster}`,
        'They need the admin server of a Meerkat member. Pass --url, or run this on a member.',
      ),
    ];
  }
  const { level, headline, detail } = summaryText(cluster, 'en');
  const backup = cluster.backup?.level === 'ok' ? null : (cluster.backup?.explanation ?? null);
  const summary = { level, text: headline, remedy: paragraph([detail, backup], 'en') };
  return [summary, ...healthFindings(cluster, 'en')].map((finding) => ({
    level: finding.level,
    measured: printable(finding.text.replace(/\.$/, '')),
    remedy: finding.level === 'ok' ? null : printable(finding.remedy ?? 'See `meerkat status`.'),
  }));
}

/** Lets checks show the server's levels, so that the doctor never contradicts `meerkat status`. */
export function followingHealth(
  cluster: Cluster | string,
  checks: Record<string, Check>,
): Record<string, Check> {
  if (typeof cluster === 'string') return checks;
  const follow = (run: Check) => async () =>
    (await run()).map((each) => withLevelOf(cluster, each));
  return Object.fromEntries(Object.entries(checks).map(([name, run]) => [name, follow(run)]));
}
