import { Cluster, CostList, History, LockList, SessionList } from '@meerkat/api';
import { countText, latencyText } from '@meerkat/api/text';
import { type AdminClient, AdminError } from '../../admin/admin-client.ts';
import { costLines } from '../../admin/cost-lines.ts';
import { lockTable } from '../../admin/lock-lines.ts';
import { costOrderOf, type Order, sessionOrderOf } from '../../admin/options.ts';
import { sessionTable } from '../../admin/session-lines.ts';
import { overviewLines } from '../../admin/status-lines.ts';
import { joinBlocks, proseLines } from '../../base/terminal/prose.ts';
import { type Display, tableLines } from '../../base/terminal/table.ts';

/** The answers behind one view of `meerkat top`. A part that has failed is null. */
export interface TopView {
  readonly cluster: Cluster;
  readonly history: History | null;
  readonly locks: LockList | null;
  readonly costs: CostList | null;
  readonly sessions: SessionList | null;
  /** The reasons for the parts that are null. */
  readonly failures: readonly string[];
}

/**
 * Asks a member for a view. A member that recovers, for example, has only the first part.
 * @throws AdminError
 */
export async function askTopView(client: AdminClient, sort: Order): Promise<TopView> {
  const failures = new Set<string>();
  const orNull = (error: unknown): null => {
    if (!(error instanceof AdminError)) throw error;
    failures.add(error.message);
    return null;
  };
  const series = charts.map(({ name }) => name).join(',');
  const [cluster, history, locks, costs, sessions] = await Promise.all([
    client.get('/cluster', Cluster),
    client.get('/history', History, { series, seconds: chartSeconds }).catch(orNull),
    client.get('/locks', LockList, { waiting: true, limit: shownLocks }).catch(orNull),
    client.get('/costs', CostList, { sort: costOrderOf(sort), limit: shownCosts }).catch(orNull),
    client
      .get('/sessions', SessionList, { sort: sessionOrderOf(sort), limit: shownSessions })
      .catch(orNull),
  ]);
  return { cluster, history, locks, costs, sessions, failures: [...failures] };
}

/** Returns the lines of a view. The sessions are last, so that a short screen loses idle ones. */
export function topLines(view: TopView, display: Display): string[] {
  const { cluster, history, locks, costs, sessions } = view;
  return joinBlocks(
    overviewLines(cluster, display),
    view.failures.flatMap((failure) => proseLines(failure, display, 'yellow')),
    history === null ? [] : chartLines(history, cluster, display),
    locks === null ? [] : lockTable(locks.locks, locks.nowMs, display),
    costs === null ? [] : costLines(costs, display),
    sessions === null ? [] : sessionTable(sessions.sessions, display),
  );
}

function chartLines({ series }: History, { members }: Cluster, display: Display): string[] {
  const rows = charts.map(({ name, title, format }) => {
    const values = series[name] ?? [];
    const peak = Math.max(0, ...values.map((value) => value ?? 0));
    const last = values.at(-1) ?? null;
    const bar = (value: number | null): string =>
      value === null ? ' ' : bars.charAt(Math.round((value / (peak || 1)) * (bars.length - 1)));
    return {
      title,
      now: last === null ? null : format(last),
      peak: peak === 0 ? null : format(peak),
      chart: values.map(bar).join(''),
    };
  });
  return tableLines(
    [
      {
        title: `ON ${members.find(({ self }) => self)?.name ?? 'THE SERVER'}`,
        cell: ({ title }) => title,
      },
      { title: 'NOW', isNumber: true, cell: ({ now }) => now },
      { title: 'PEAK', isNumber: true, cell: ({ peak }) => peak },
      { title: `LAST ${chartSeconds} S`, isOptional: true, cell: ({ chart }) => [chart, 'cyan'] },
    ],
    rows,
    display,
  );
}

const charts = [
  { name: 'requestsPerSecond', title: 'requests/s', format: countText },
  { name: 'latencyP99Ms', title: 'latency p99', format: latencyText },
  { name: 'fsyncP99Ms', title: 'fsync p99', format: latencyText },
];
const bars = '▁▂▃▄▅▆▇█';
/** One character per second fits into 80 columns. */
const chartSeconds = 45;
const shownLocks = 3;
const shownCosts = 4;
const shownSessions = 50;
