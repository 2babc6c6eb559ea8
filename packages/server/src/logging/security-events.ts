import { proxyHeaderReason } from '../base/proxy-header.ts';
import type { Log, RefusalFields } from './log.ts';

/** Logs a refused connection like `warnRateLimited`, and records it in the audit log. */
export function logRefusal(log: Log, kind: string, message: string, fields: RefusalFields): void {
  log.warnRateLimited(kind, message, fields);
  recordRefusal(log, message, fields);
  log.onRefusal?.(kind, fields);
}

/** Logs a connection that has begun with the PROXY protocol. @param port such as `quorum` */
export function logProxyHeader(log: Log, port: string, address: string): void {
  const message = `connection to the ${port} port refused: ${proxyHeaderReason}`;
  logRefusal(log, `proxy-header-${port}`, message, { address });
}

/** Records a refused connection in the audit log. */
export function recordRefusal(log: Log, reason: string, { address, subject }: RefusalFields): void {
  log.audit?.record('refused-connections', {
    operation: 'connect',
    result: 'failure',
    client: address,
    details: typeof subject === 'string' ? { reason, subject } : { reason },
  });
}

/** Records in the audit log that certificates, revocation lists or users were read again. */
export function recordReload(
  log: Log,
  files: readonly string[],
  result: 'success' | 'failure',
): void {
  log.audit?.record('reloads', { operation: 'reload', result, details: { files: files.join() } });
}
