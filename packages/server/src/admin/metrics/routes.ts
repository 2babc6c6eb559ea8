import { History, HistoryQuery, isSet, seriesNames } from '@meerkat/api';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import type { Sample } from '../base/sample.ts';
import type { Admin } from '../channel/admin.ts';
import type { Api } from '../http/api.ts';
import type { OtherMembers } from '../inquiries/other-members.ts';
import { EnsembleHistory } from './ensemble-history.ts';
import { machineFigures } from './machine-figures.ts';
import { labelled, prometheusText } from './prometheus-text.ts';
import type { SampleFeed } from './sample-feed.ts';

/** Adds `/metrics`. It never answers in OpenMetrics, which would rename all counters. */
export function metricsRoute(root: Api, admin: Admin, feed: SampleFeed): void {
  root.get('/metrics', (_request, reply) => {
    const sample = feed.latest();
    const numbers = { ...sample.numbers, ...threadNumbers(admin, sample) };
    void reply.type('text/plain; version=0.0.4; charset=utf-8');
    return prometheusText({ numbers, summaries: sample.summaries }, feed.quantiles);
  });
}

/** Adds `/history` to the API. */
export function historyRoute(
  api: Api,
  feed: SampleFeed,
  others: OtherMembers,
  ownId: number,
): void {
  const ensemble = new EnsembleHistory(feed, others, ownId);
  const summary = 'Points for charts of this member, or of the ensemble';
  const schema = { summary, querystring: HistoryQuery, response: { 200: History } };
  api.get('/history', { schema }, async ({ query }) => {
    const known: readonly string[] = seriesNames;
    const names = [...new Set(query.series?.split(',') ?? known)];
    const unknown = names.find((name) => !known.includes(name));
    if (unknown !== undefined) {
      throw new ApiError(
        'BADARGUMENTS',
        `Cannot read the metrics: series is "${unknown}", expected the name of a series.`,
        `Use some of ${known.join(', ')}.`,
      );
    }
    const source = isSet(query.ensemble) ? ensemble : feed;
    return await source.history(names, query.seconds ?? adminLimits.fineHistorySeconds);
  });
}

/** The numbers that this thread reads by itself. */
function threadNumbers({ settings, health }: Admin, sample: Sample): Record<string, number> {
  const { user, system } = process.cpuUsage();
  const { descriptors, disks } = machineFigures(settings);
  const numbers: Record<string, number> = {
    [labelled('meerkat_build_info', 'version', settings.version.replace(/,.*/, ''))]: 1,
    [labelled('meerkat_state', 'state', health.state)]: 1,
    meerkat_sample_age_seconds: Math.max(0, Date.now() - sample.timeMs) / 1000,
    meerkat_sync_overdue_seconds: health.syncOverdueMs / 1000,
    process_cpu_seconds_total: (user + system) / 1e6,
  };
  if (descriptors !== null) {
    numbers.open_file_descriptor_count = descriptors;
    numbers.process_open_fds = descriptors;
  }
  for (const { path, freeBytes, sizeBytes } of disks) {
    numbers[labelled('meerkat_disk_free_bytes', 'directory', path)] = freeBytes;
    numbers[labelled('meerkat_disk_size_bytes', 'directory', path)] = sizeBytes;
  }
  return numbers;
}
