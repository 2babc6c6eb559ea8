import { adminKeys, metricsKeys } from './keys/admin-keys.ts';
import { auditKeys } from './keys/audit-keys.ts';
import { backupKeys } from './keys/backup-keys.ts';
import { basicKeys } from './keys/basic-keys.ts';
import { clientTlsKeys } from './keys/client-tls-keys.ts';
import { ensembleKeys } from './keys/ensemble-keys.ts';
import { memberSecurityKeys } from './keys/member-security-keys.ts';
import { otherKeys } from './keys/other-keys.ts';
import { requestKeys } from './keys/request-keys.ts';
import { saslKeys } from './keys/sasl-keys.ts';
import { securityKeys } from './keys/security-keys.ts';
import { storageKeys } from './keys/storage-keys.ts';
import type { ConfigurationKey } from './values/configuration-key.ts';

/** A section of docs/reference/configuration.md. */
export interface KeyGroup {
  readonly title: string;
  readonly keys: readonly ConfigurationKey[];
}

/** All keys of ZooKeeper's servers, in the order of docs/reference/configuration.md. */
export const keyGroups: readonly KeyGroup[] = [
  { title: 'Basic settings', keys: basicKeys },
  { title: 'Logs and snapshots', keys: storageKeys },
  { title: 'Backup', keys: backupKeys },
  { title: 'Requests and the data model', keys: requestKeys },
  { title: 'TLS for clients', keys: clientTlsKeys },
  { title: 'Authentication and encryption', keys: securityKeys },
  { title: 'SASL and mandatory authentication', keys: saslKeys },
  { title: 'Ensembles', keys: ensembleKeys },
  { title: 'Audit log', keys: auditKeys },
  { title: 'TLS and SASL between members', keys: memberSecurityKeys },
  { title: 'Admin server', keys: adminKeys },
  { title: 'Port for Prometheus', keys: metricsKeys },
  { title: 'Connections and monitoring', keys: otherKeys },
];

const exactKeys = new Map<string, ConfigurationKey>();
const prefixKeys: { readonly prefix: string; readonly key: ConfigurationKey }[] = [];
for (const key of keyGroups.flatMap((group) => group.keys)) {
  if (key.name.endsWith('*')) prefixKeys.push({ prefix: key.name.slice(0, -1), key });
  else exactKeys.set(key.name, key);
}
// The longest prefix wins: ssl.quorum. before ssl.
prefixKeys.sort((a, b) => b.prefix.length - a.prefix.length);

const propertyPrefix = 'zookeeper.';

/**
 * Finds the key for a name in zoo.cfg, with or without the prefix `zookeeper.`; null if unknown.
 */
export function findKey(name: string): ConfigurationKey | null {
  const plain = withoutPrefix(name);
  const exact = exactKeys.get(plain);
  if (exact !== undefined) return exact;
  for (const { prefix, key } of prefixKeys) {
    if (plain.startsWith(prefix) && plain.length > prefix.length) return key;
  }
  return null;
}

/** Removes the optional prefix `zookeeper.` from a name. */
export function withoutPrefix(name: string): string {
  return name.startsWith(propertyPrefix) ? name.slice(propertyPrefix.length) : name;
}
