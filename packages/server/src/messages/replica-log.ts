import type { DiskError, EnsembleEvents, ReplicaEvents } from '@meerkat/engine';
import { formatLong, formatZxid, type Id } from '@meerkat/protocol';
import type { Log } from '../logging/log.ts';
import { withDiskAdvice } from './disk-advice.ts';
import { logSignIns } from './sign-in-log.ts';

/** Receives the events that need more than a log line. */
export interface ReplicaListener {
  readonly ensemble: EnsembleEvents;
  /** The transaction log has failed: the server must stop. */
  onLogFailed(error: DiskError): void;
  /** The engine's `publicId`, with the schemes of the replica. */
  publicId(id: Id): Id;
}

const slowSyncText =
  'syncing the transaction log to disk was slow; if that repeats, give dataLogDir a disk of its own';

/** Logs the events of a replica. */
export function logReplica(log: Log, listener: ReplicaListener): ReplicaEvents {
  return {
    onRecovered(report, orphans) {
      for (const { file, reason } of report.skippedSnapshots) {
        log.warn('a snapshot is damaged; an older one was loaded', { file, reason });
      }
      for (const repair of report.repairs) {
        log.warn('removed the end of a log that was incomplete after a crash', { ...repair });
      }
      log.info('database loaded', {
        zxid: formatZxid(report.lastZxid),
        snapshot: report.snapshot === null ? null : formatZxid(report.snapshot.zxid),
        transactions: report.replay?.recordCount ?? 0,
        orphans,
      });
    },
    onStorageNotice: (text) => log.warn(text),
    onPasswordsChanged({ isPublic, isChanging }, before) {
      // The first secret of a new ensemble is no news.
      if (
        !isChanging &&
        !before.isChanging &&
        (before.secret === null || isPublic === before.isPublic)
      )
        return;
      const kind = isPublic ? 'public passwords, as ZooKeeper needs them' : 'secret passwords';
      log.info(isChanging ? `clients reconnect once to get new ${kind}` : `sessions have ${kind}`);
    },
    onLogFailed: (error) => listener.onLogFailed(error),
    onSlowSync: (elapsedMs) => log.warnRateLimited('slow-sync', slowSyncText, { elapsedMs }),
    onSnapshotWritten(snapshot) {
      log.info('snapshot written', { ...snapshot, zxid: formatZxid(snapshot.zxid) });
    },
    onSnapshotFailed(error) {
      log.error('a snapshot could not be written; the logs still contain all transactions', {
        error: withDiskAdvice(error.message),
      });
    },
    onClientRefused(kind, connection, address, detail) {
      // A probe of a monitor must not hide a long request from the same machine.
      const key = kind === 'frame-length' ? detail.replace(/0x\w+|-?\d+/g, '') : kind;
      log.warnRateLimited(key, 'client or request rejected', {
        kind,
        connection,
        address,
        detail,
      });
    },
    onClientOverQuota(connection, address) {
      log.warnRateLimited(
        'client-held',
        'a busy client is slowed down in favour of others: see meerkat top',
        { connection, address },
      );
    },
    onSessionExpired(idHi, idLo, timeoutMs) {
      log.debug('session expired', { session: formatLong(idHi, idLo), timeoutMs });
    },
    onSoftQuotaExceeded(path) {
      log.warnRateLimited('soft-quota', 'soft quota exceeded', { path });
    },
    onWriteRefused(reason, limit) {
      log.warnRateLimited(limit?.key ?? 'write-refused', 'write rejected', { reason });
    },
    signIns: logSignIns(log, (id) => listener.publicId(id)),
    ensemble: listener.ensemble,
  };
}
