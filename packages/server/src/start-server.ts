import { publicId } from '@meerkat/engine';
import { createAuditLog } from './audit/create-audit-log.ts';
import type { ServerConfig } from './configuration/settings/server-config.ts';
import { lockDataDirectories } from './directory-lock/lock-directories.ts';
import { BackupCounters } from './four-letter-words/backup-counters.ts';
import { loadSecurity, type Security } from './load-security.ts';
import { type Log, withAudit } from './logging/log.ts';
import type { BackupStart } from './member-backup.ts';
import { closeDataFiles } from './ports/close-data.ts';
import type { RunningServer } from './running-server.ts';
import { checkRequiredSchemes } from './security/sasl/required-schemes.ts';
import { Server } from './server.ts';

/**
 * Starts a server in this process: locks the data directories, opens the client port and loads the
 * database. Clients that connect in the meantime wait.
 *
 * @throws ConfigurationError, DirectoryLockedError, StorageError, DiskError, or the system's error
 *   when the client port cannot be opened
 */
export async function startServer(
  config: ServerConfig,
  serverLog: Log,
  backups: BackupCounters = new BackupCounters(),
  start: BackupStart = {},
): Promise<RunningServer> {
  const audit = createAuditLog(config, serverLog);
  const log = audit === null ? serverLog : withAudit(serverLog, audit);
  let server: Server | null = null;
  let isLost = false;
  const locks = await lockDataDirectories(config.replica, {
    onWait(waitMs) {
      log.warn('waiting, because a server on another machine may use the data directory', {
        waitMs,
      });
    },
    onLost() {
      isLost = true;
      server?.onDirectoryLost();
    },
  });
  let security: Security | null = null;
  try {
    for (const directory of closeDataFiles([config.replica.dataDir, config.replica.dataLogDir])) {
      log.warn(
        "other users of this machine can read the data, and the server cannot change that; give the directory and its files to the server's user, on a disk with file modes",
        { directory },
      );
    }
    security = await loadSecurity(config, log);
    server = new Server(config, log, security, audit, locks, backups);
    if (isLost) server.onDirectoryLost();
    checkRequiredSchemes(
      config,
      server.replica.state.schemes.keys(),
      security.clientSasl !== null,
      log,
    );
    const { schemes } = server.replica.state;
    await audit?.open((id) => publicId(schemes, id));
    await server.start(start);
    audit?.recordStart('success');
    return server;
  } catch (error) {
    security?.close();
    audit?.recordStart('failure');
    await audit?.close();
    for (const lock of locks) lock.release();
    throw error;
  }
}
