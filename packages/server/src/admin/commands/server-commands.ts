/** The commands about the server itself. */
import { resolve } from 'node:path';
import { versionDirectory } from '@meerkat/engine';
import { environmentEntries } from '../../four-letter-words/machine-words.ts';
import { monitorEntries } from '../../four-letter-words/monitor-word.ts';
import { javaDouble } from '../../four-letter-words/status-words.ts';
import { fullVersion } from '../../four-letter-words/version.ts';
import { type JsonObject, NumberText } from '../base/jackson.ts';
import type { Command } from './command.ts';

/** `configuration`. */
export const configuration: Command = ({ config: { replica, listener }, words }) => ({
  client_port: words.portOf('client') ?? -1,
  data_dir: resolve(replica.dataDir, versionDirectory),
  data_log_dir: resolve(replica.dataLogDir, versionDirectory),
  tick_time: replica.tickTimeMs,
  max_client_cnxns: listener.maxClientCnxns,
  min_session_timeout: replica.minSessionTimeoutMs,
  max_session_timeout: replica.maxSessionTimeoutMs,
  server_id: replica.ensemble?.myId ?? 0,
  client_port_listen_backlog: listener.backlog,
});

/** `environment`. */
export const environment: Command = () => Object.fromEntries(environmentEntries());

/** `system_properties`. Unlike Java's, they contain no settings, and so no passwords. */
export const systemProperties: Command = () =>
  Object.fromEntries(
    environmentEntries()
      .filter(([key]) => /^(os|user|node)\.\w+$/.test(key))
      .sort(([a], [b]) => (a < b ? -1 : 1)),
  );

/** `last_snapshot`. */
export const lastSnapshot: Command = (_context, { files }) => ({
  zxid: BigInt.asUintN(64, BigInt(files.snapshotZxid)).toString(16),
  timestamp: files.snapshotTimeSeconds,
});

/** `monitor`. */
export const monitor: Command = ({ words, view }) => ({
  ...Object.fromEntries(
    monitorEntries(words).map(([name, value]) => {
      const isDouble = typeof value === 'string' && /^-?\d+\.\d+$/.test(value);
      return [name, isDouble ? new NumberText(value) : value];
    }),
  ),
  ...(!view.serving && { server_state: 'looking' }),
});

/** `set_trace_mask`, with Java's texts. */
export const setTraceMask: Command = ({ words }, { traceMask }) => {
  const error = 'setTraceMask requires long traceMask argument';
  if (traceMask === null) return { error };
  const mask = /^[+-]?\d{1,19}$/.test(traceMask) ? BigInt(traceMask) : null;
  if (mask === null || mask !== BigInt.asIntN(64, mask)) {
    return { error: `${error}, got ${traceMask}` };
  }
  words.traceMask = mask;
  return { tracemask: mask };
};

/** `server_stats`. */
export const serverStats: Command = ({ view, words, replica: { intake, member } }, { files }) => {
  const totals = view.statistics();
  const responses = bufferSizes(intake.replies.sizes);
  return {
    version: fullVersion(),
    read_only: view.state === 'read-only',
    server_stats: {
      packets_sent: totals.packetsSent,
      packets_received: totals.packetsReceived,
      fsync_threshold_exceed_count: intake.counters.slowSyncs,
      client_response_stats: responses,
      data_dir_size: files.dataDirBytes,
      log_dir_size: files.logDirBytes,
      provider_null: false,
      server_state: view.state,
      last_processed_zxid: totals.lastProcessedZxid,
      outstanding_requests: totals.outstandingRequests,
      avg_latency: new NumberText(javaDouble(totals.latencyAvgMs)),
      max_latency: totals.latencyMaxMs,
      min_latency: totals.latencyMinMs,
      num_alive_client_connections: words.connections().size,
      auth_failed_count: totals.authFailedCount,
      non_mtlsremote_conn_count: 0,
      non_mtlslocal_conn_count: 0,
      uptime: Math.floor(totals.uptimeMs),
    },
    client_response: responses,
    ...(member?.role === 'leading' && { proposal_stats: bufferSizes(member.proposalSizes) }),
    node_count: totals.nodeCount,
  };
};

function bufferSizes({ last, min, max }: Record<'last' | 'min' | 'max', number>): JsonObject {
  return { last_buffer_size: last, min_buffer_size: min, max_buffer_size: max };
}
