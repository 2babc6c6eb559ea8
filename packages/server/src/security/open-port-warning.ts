import type { ClientPortConfig } from '../configuration/settings/server-config.ts';
import type { Log } from '../logging/log.ts';

/** Warns of a client port without TLS on all interfaces, which is ZooKeeper's default. */
export function warnOfOpenPort({ host, port }: ClientPortConfig, log: Log): void {
  if (port === null || host !== null) return;
  log.warn(
    'clientPort accepts connections without TLS on all interfaces: restrict it with clientPortAddress, or replace it by secureClientPort; see docs/security.md',
  );
}
