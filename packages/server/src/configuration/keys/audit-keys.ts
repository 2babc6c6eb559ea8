import { type AuditEventKind, auditEventKinds } from '../../logging/auditor.ts';
import { invalidValue } from '../settings/configuration-error.ts';
import { type ConfigurationKey, supported } from '../values/configuration-key.ts';
import { integer, lenientBoolean, oneOf, path, type Reader, text } from '../values/readers.ts';

const eventKind = oneOf(Object.fromEntries(auditEventKinds.map((kind) => [kind, kind])));

const eventKinds: Reader<AuditEventKind[]> = {
  type: `list of ${eventKind.type}`,
  read: (value, warn) =>
    value.split(',').flatMap((word) => eventKind.read(word.trim(), warn) ?? []),
};

/** The audit log. ZooKeeper has the first two keys; it leaves the file to its logging library. */
export const auditKeys: readonly ConfigurationKey[] = [
  supported(
    'audit.enable',
    lenientBoolean,
    'false',
    'enables the [audit log](security.md#keep-an-audit-log)',
    'server.audit.enabled',
  ),
  supported(
    'audit.impl.class',
    text,
    null,
    "one of ZooKeeper's own classes, which has no effect; others prevent the start",
    (_draft, value) => {
      if (/^(org\.apache\.zookeeper\.audit\.(Slf4j|Log4j)AuditLogger)?$/.test(value)) return;
      throw invalidValue(
        value,
        "one of ZooKeeper's own loggers, because Java classes cannot be loaded; remove the key, and read the events from audit.file",
      );
    },
  ),
  supported(
    'audit.file',
    path,
    null,
    'the current file; `audit/zookeeper_audit.log` in `dataDir` if not set; only in Meerkat',
    'server.audit.file',
  ),
  supported(
    'audit.format',
    oneOf({ zookeeper: 'zookeeper', json: 'json' } as const),
    'zookeeper',
    'format of the lines; only in Meerkat',
    'server.audit.format',
  ),
  supported(
    'audit.events',
    eventKinds,
    null,
    "events to record; if not set, `writes` in ZooKeeper's format and all in JSON; only in Meerkat",
    'server.audit.events',
  ),
  supported(
    'audit.overflow',
    oneOf({ drop: 'drop', pause: 'pause' } as const),
    'drop',
    'whether events are lost or clients wait when the file cannot be written; only in Meerkat',
    'server.audit.overflow',
  ),
  supported(
    'audit.maxFileSizeInKb',
    integer({ min: 1, unit: 'KB' }),
    '102400',
    'size at which the file is rotated; only in Meerkat',
    (draft, value) => {
      draft.server.audit.fileBytesMax = value * 1024;
    },
  ),
  supported(
    'audit.maxFiles',
    integer({ min: 2 }),
    '30',
    'number of files that are kept, including the current one; only in Meerkat',
    'server.audit.filesMax',
  ),
];
