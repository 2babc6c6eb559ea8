import { invalidValue } from '../settings/configuration-error.ts';
import { type ConfigurationKey, supported } from '../values/configuration-key.ts';
import { duration, orWord, path, type Reader } from '../values/readers.ts';

const store: Reader<string> = {
  type: path.type,
  read(value, warn) {
    const shown = value.replace(/\/\/.*@/, '//***@');
    // The server would create a folder or a prefix of that name, and report a healthy backup.
    if (/["']$|\s#/.test(value))
      throw invalidValue(shown, 'a folder or s3://bucket/folder, without quotes or a comment');
    if (!/^\w{2,}:/.test(value)) return path.read(value, warn);
    if (/^s3:\/\/[\w.-]+(\/|$)/.test(value)) return value;
    throw invalidValue(shown, 'a folder or s3://bucket/folder');
  },
};

/** The backup. ZooKeeper has none of these keys. */
export const backupKeys: readonly ConfigurationKey[] = [
  supported(
    'backup.store',
    store,
    null,
    'a folder that all members share, or `s3://bucket/folder`; the server [backs up](../guides/backup.md) to it, tests the restore, and prunes; only in Meerkat',
    'server.backup.store',
  ),
  supported(
    'backup.keyFile',
    path,
    null,
    'the key that [encrypts](../guides/backup.md#encrypt-the-backup) the store; `MEERKAT_KEY_FILE` if not set; only in Meerkat',
    'server.backup.keyFile',
  ),
  supported(
    'backup.interval',
    duration('100ms', '1d'),
    '10s',
    'time between two uploads; only in Meerkat',
    'server.backup.intervalMs',
  ),
  supported(
    'backup.drillInterval',
    orWord('never', duration('1s', '365d')),
    '1d',
    'time between two [restore tests](../guides/backup.md#restore-tests-and-pruning); with `never`, this member also does not prune; only in Meerkat',
    'server.backup.drillIntervalMs',
  ),
  supported(
    'backup.keep',
    orWord('forever', duration('1s', '36500d')),
    null,
    'period that stays restorable; older backups are removed after each restore test; the default is `35d`, except for an [inherited store](../guides/backup.md#an-inherited-store); only in Meerkat',
    ({ server: { backup } }, keepMs) => {
      backup.keepMs = keepMs;
      backup.isKeepSet = true;
    },
  ),
];
