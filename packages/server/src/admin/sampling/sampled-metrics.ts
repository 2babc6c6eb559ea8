import { type LatencySummary, type Replica, stepStartMs } from '@meerkat/engine';
import { asZxid, counterOf, makeZxid } from '@meerkat/protocol';
import { serverMetrics } from '../../four-letter-words/monitor-word.ts';
import type { ServerView } from '../../four-letter-words/server-view.ts';
import type { WordContext } from '../../four-letter-words/word-context.ts';
import type { SampledSummary } from '../base/sample.ts';
import { hasCountQuota } from './count-quota.ts';
import { ackTimes, servingLearners, totalOf } from './member-figures.ts';
import type { Total } from './recent-averages.ts';
import type { StallMonitor } from './stall-monitor.ts';

/** Returns the gauges and counters for Prometheus: those of `mntr`, and Meerkat's own. */
export function sampledNumbers(
  replica: Replica,
  words: WordContext,
  { stalls }: StallMonitor,
  nowMs: number,
): Record<string, number> {
  const { state, config } = replica;
  const numbers: Record<string, number> = {};
  for (const [name, text] of serverMetrics(words)) {
    const value = Number(text);
    if (Number.isFinite(value)) numbers[seriesOf(name)] = value;
  }
  const descriptorsMax = numbers.max_file_descriptor_count ?? -1;
  if (descriptorsMax > 0) numbers.process_max_fds = descriptorsMax;
  numbers.process_start_time_seconds = Math.floor(performance.timeOrigin / 1000);
  numbers.meerkat_busy_seconds_total = performance.eventLoopUtilization().active / 1000;
  numbers.meerkat_longest_stall_seconds = stalls.max / 1000;
  numbers.meerkat_max_buffer_bytes = config.limits.frameBytesMax;
  const { tree } = state;
  const list = tree.znodes.largestChildList();
  if (list !== null) {
    numbers.meerkat_largest_child_list_bytes = list.bytes;
    numbers.meerkat_largest_child_list_znodes = list.children;
    const other = tree.znodes.largestChildList(({ node }) => hasCountQuota(tree, node));
    numbers.meerkat_largest_unaccepted_child_list_bytes = other?.bytes ?? 0;
  }
  if (config.ensemble !== null && replica.member !== null) {
    const max = config.ensemble.epochTransactionsMax;
    const used = Math.max(0, state.lastProcessedZxid - makeZxid(replica.member.epoch, 0));
    numbers.meerkat_epoch_transactions_max = max;
    numbers.meerkat_epoch_transactions_left = max - counterOf(asZxid(used));
  }
  for (const { sid, type, ackTime } of servingLearners(replica)) {
    if (type === 'participant')
      numbers[`meerkat_learner_lag_transactions{member="${sid}"}`] = ackTime.pending;
  }
  for (const [id, time] of ackTimes(replica))
    numbers[`meerkat_ack_stuck_seconds{member="${id}"}`] = time.stuckMs(nowMs) / 1000;
  return numbers;
}

/** Returns the summaries for Prometheus. ZooKeeper's are in ms, Meerkat's own in seconds. */
export function sampledSummaries(
  replica: Replica,
  view: ServerView,
  { stalls }: StallMonitor,
): Record<string, SampledSummary> {
  const { intake, log, member } = replica;
  const summaries: Record<string, SampledSummary> = {};
  for (const [name, { count, sum }] of view.summaries()) summaries[name] = { count, sum };
  summaries.readlatency = withSteps(intake.counters.readLatency);
  summaries.updatelatency = withSteps(intake.counters.updateLatency);
  if (log !== null) summaries.fsynctime = withSteps(log.syncTime);
  summaries.meerkat_stall_seconds = inSeconds(stalls);
  if (member?.ackTimes) summaries.quorum_ack_latency = totalOf(member.ackTimes.quorum);
  for (const [id, time] of ackTimes(replica)) summaries[`ack_latency{key="${id}"}`] = totalOf(time);
  for (const { sid, pingTime } of servingLearners(replica)) {
    summaries[`meerkat_learner_ping_seconds{member="${sid}"}`] = inSeconds(totalOf(pingTime));
  }
  return summaries;
}

function withSteps({ count, sum, steps: counts }: LatencySummary): SampledSummary {
  const steps: [number, number][] = [];
  for (let step = 0, seen = 0; seen < count && step < counts.length; step++) {
    const values = counts[step] ?? 0;
    if (values > 0) steps.push([stepStartMs(step + 1), values]);
    seen += values;
  }
  return { count, sum, steps };
}

function inSeconds({ count, sum }: Total): Total {
  return { count, sum: sum / 1000 };
}

/** `mntr` has no labels, so a reason is the end of a name there. */
function seriesOf(name: string): string {
  const [, family, reason] = /^(meerkat_election_connections_closed)_(.+)/.exec(name) ?? [];
  if (family !== undefined) return `${family}_total{reason="${reason}"}`;
  return ownCounters.includes(name) ? `${name}_total` : name;
}

/** The counters of `mntr` that ZooKeeper does not have. They get Prometheus's suffix. */
const ownCounters = [
  'meerkat_election_connections_kept',
  'meerkat_fair_service_waits',
  'meerkat_memory_refused_writes',
  'meerkat_watch_replays',
  'meerkat_skipped_watch_replays',
  'meerkat_audit_dropped_events',
  'meerkat_io_thread_failures',
  'meerkat_io_thread_moves',
];
