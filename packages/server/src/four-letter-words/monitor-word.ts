import { descriptorsMax, descriptorsOpen } from '../listener/descriptors.ts';
import type { Summary } from './server-view.ts';
import { javaDouble } from './status-words.ts';
import { fullVersion } from './version.ts';
import { type Word, type WordContext, whenServing } from './word-context.ts';

/** `mntr`: all metrics, one `zk_<name>\t<value>` per line. */
export const mntr: Word = whenServing((context) =>
  monitorEntries(context)
    .map(([name, value]) => `zk_${name}\t${value}\n`)
    .join(''),
);

/** The line of `mntr` about an overdue sync, for a member that does not serve; else nothing. */
export const overdueSync: Word = ({ view, syncOverdueMs }) => {
  const seconds = view.serving ? 0 : (syncOverdueMs?.() ?? 0) / 1000;
  return seconds > 0 ? `zk_meerkat_sync_overdue_seconds\t${seconds}\n` : '';
};

/** The line of `mntr` about `acceptLossAutomatically`, for a member that does not serve. */
export const lossSetting: Word = ({ view, config }) =>
  config.acceptsLoss && !view.serving ? 'zk_meerkat_accepts_loss\t1\n' : '';

/** The lines of `notes`. Texts are in Base64, because readers search the whole report for words. */
export const notes: Word = (context) =>
  (context.notes?.() ?? [])
    .map(([name, value]) =>
      typeof value === 'number'
        ? `zk_${name}\t${value}\n`
        : `text_${name}\t${Buffer.from(value).toString('base64')}\n`,
    )
    .join('');

/**
 * The names and values of `mntr`. Percentiles include all requests, where Java samples 4096.
 *
 * The times of acknowledgements, such as `quorum_ack_latency`, are only in `/metrics`. ZooKeeper's
 * values of threads, queues and caches that do not exist here are missing, and those per namespace.
 */
export function monitorEntries(context: WordContext): readonly Entry[] {
  return [
    ...serverMetrics(context),
    ['open_file_descriptor_count', descriptorsOpen()] as const,
    ...(context.figures?.() ?? []),
    ...[...context.view.summaries()].flatMap(([name, summary]) => summaryEntries(name, summary)),
  ];
}

type Entry = readonly [string, string | number];

/** The gauges and counters of `mntr` that are cheap enough to be read every second. */
export function serverMetrics(context: WordContext): readonly Entry[] {
  return [
    ...gauges(context),
    ...(context.view.member?.gauges() ?? []),
    ...listenerCounters(context),
    ...context.featureMetrics(),
    ...context.view.counters(),
  ];
}

function gauges({ view, connections, dropProbability }: WordContext): readonly Entry[] {
  const totals = view.statistics();
  const max = descriptorsMax();
  return [
    ['version', fullVersion()],
    ['server_state', view.state],
    ['avg_latency', javaDouble(totals.latencyAvgMs)],
    ['min_latency', totals.latencyMinMs],
    ['max_latency', totals.latencyMaxMs],
    ['packets_received', totals.packetsReceived],
    ['packets_sent', totals.packetsSent],
    ['num_alive_connections', connections().size],
    ['outstanding_requests', totals.outstandingRequests],
    ['uptime', Math.floor(totals.uptimeMs)],
    ['znode_count', totals.nodeCount],
    ['watch_count', totals.watchCount],
    ['ephemerals_count', totals.ephemeralsCount],
    ['approximate_data_size', totals.approximateDataBytes],
    ['global_sessions', totals.globalSessions],
    ['local_sessions', totals.localSessions],
    ['max_file_descriptor_count', Number.isFinite(max) ? max : -1],
    ['auth_failed_count', totals.authFailedCount],
    ['connection_drop_probability', javaDouble(dropProbability())],
    ['non_mtls_remote_conn_count', 0],
    ['non_mtls_local_conn_count', 0],
  ];
}

function listenerCounters(context: WordContext): readonly Entry[] {
  const counters = context.listenerCounters();
  return [
    [
      'connection_rejected',
      counters.addressLimitReached + counters.totalLimitReached + counters.outOfDescriptors,
    ],
    ['sessionless_connections_expired', counters.handshakeTimeouts],
  ];
}

function summaryEntries(name: string, summary: Summary): readonly Entry[] {
  const { count, sum, min, max, quantiles = {} } = summary;
  return [
    [`avg_${name}`, javaDouble(count === 0 ? 0 : sum / count)],
    [`min_${name}`, min],
    [`max_${name}`, max],
    [`cnt_${name}`, count],
    [`sum_${name}`, sum],
    ...Object.entries(quantiles).map(([quantile, value]): Entry => [`${quantile}_${name}`, value]),
  ];
}
