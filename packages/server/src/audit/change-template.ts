import { AuditType, unknownOutcome } from '@meerkat/engine';
import { ErrorCode, errorName, OpCode } from '@meerkat/protocol';
import { field, type LineFormat, quoted } from './line-format.ts';

/** The constant parts of the lines of similar changes, as UTF-8. */
export interface ChangeTemplate extends ChangeShape {
  /** From the operation to the start of the path. */
  readonly beforePath: Uint8Array;
  /** From the end of the path to the zxid or the end of the line. */
  readonly afterPath: Uint8Array;
  /** From the zxid to the version or the end of the line; null if the line has no zxid. */
  readonly afterZxid: Uint8Array | null;
  /** The rest of the line; null if it has no version. */
  readonly afterVersion: Uint8Array | null;
}

/** All properties of a change except for its path and its numbers. */
export interface ChangeShape {
  readonly type: number;
  readonly error: number;
  /** The flags of a create. */
  readonly flags: number;
  readonly hasPath: boolean;
  readonly hasZxid: boolean;
  /** The entries of the request's ACL; null for the open ACL, and for requests without one. */
  readonly acl: readonly string[] | null;
}

/** Returns the template for changes of a shape. Names are those of `AuditConstants.java`. */
export function changeTemplate(format: LineFormat, shape: ChangeShape): ChangeTemplate {
  const { type, error, hasPath } = shape;
  const { quote, end } = format;
  const operation = operations.get(type) ?? 'create';
  let beforePath = quoted(format, operation);
  if (hasPath) beforePath += format.key('znode') + quote;
  const hasZxid = format.isDetailed && shape.hasZxid;
  const hasVersion =
    hasZxid && error === ErrorCode.ok && (type === OpCode.setData || type === OpCode.setACL);
  const afterPath = (hasPath ? quote : '') + fieldsAfterPath(format, operation, shape);
  return {
    ...shape,
    beforePath: Buffer.from(beforePath),
    afterPath: Buffer.from(afterPath + (hasZxid ? `${format.key('zxid')}${quote}0x` : end)),
    afterZxid: hasZxid ? Buffer.from(quote + (hasVersion ? format.key('version') : end)) : null,
    afterVersion: hasVersion ? Buffer.from(end) : null,
  };
}

function fieldsAfterPath(format: LineFormat, operation: string, shape: ChangeShape): string {
  const { error, flags, hasPath, acl } = shape;
  let text = '';
  if (operation === 'reconfig' && error === ErrorCode.ok) {
    text += field(format, 'znode', '/zookeeper/config');
  }
  const isCreate = operation.startsWith('create');
  const znodeType = isCreate ? znodeTypes[flags] : undefined;
  if (znodeType !== undefined) text += field(format, 'znode_type', znodeType);
  if (hasPath && (operation === 'setAcl' || (isCreate && format.isDetailed))) {
    text += format.key('acl') + format.list(acl ?? ['world:anyone:cdrwa']);
  }
  if (error === ErrorCode.ok) return text + field(format, 'result', 'success');
  if (error === unknownOutcome) return text + field(format, 'result', 'invoked');
  text += field(format, 'result', 'failure');
  return format.isDetailed ? text + field(format, 'error', errorName(error)) : text;
}

/** All types of changes except for the four kinds of create. */
const operations = new Map<number, string>([
  [OpCode.delete, 'delete'],
  [OpCode.setData, 'setData'],
  [OpCode.setACL, 'setAcl'],
  [OpCode.check, 'check'],
  [OpCode.checkNotExists, 'checkNotExists'],
  [OpCode.checkStat, 'checkStat'],
  [OpCode.createIfNotExists, 'createIfNotExists'],
  [OpCode.tryRemove, 'tryRemove'],
  [OpCode.removeRecursive, 'removeRecursive'],
  [OpCode.multi, 'multiOperation'],
  [OpCode.reconfig, 'reconfig'],
  [AuditType.ephemeralDeleted, 'ephemeralZNodeDeletionOnSessionCloseOrExpire'],
]);

/** By the flags of a create (`CreateMode.java`). */
const znodeTypes: readonly string[] = [
  'persistent',
  'ephemeral',
  'persistent_sequential',
  'ephemeral_sequential',
  'container',
  'persistent_with_ttl',
  'persistent_sequential_with_ttl',
];
