import { userInfo } from 'node:os';
import { join, resolve } from 'node:path';
import type { ServerConfig } from '../configuration/settings/server-config.ts';
import type { Log } from '../logging/log.ts';
import { NodeClock } from '../ports/node-clock.ts';
import { AuditLog } from './audit-log.ts';
import { AuditThread } from './audit-thread.ts';

/** Returns the audit log of a server, which is not open yet; null when it is not enabled. */
export function createAuditLog(config: ServerConfig, log: Log): AuditLog | null {
  const { audit } = config;
  if (!audit.enabled) return null;
  const path = resolve(audit.file ?? join(config.replica.dataDir, 'audit', 'zookeeper_audit.log'));
  const serverUser = accountName();
  const place = { file: config.file ?? 'arguments', line: 0 };
  const output = new AuditThread({ ...audit, path, serverUser, place }, log);
  return new AuditLog(audit, { output, clock: new NodeClock(), log, serverUser });
}

function accountName(): string {
  try {
    return userInfo().username;
  } catch {
    // In a container, the account often has no name.
    return String(process.getuid?.() ?? '?');
  }
}
