/** Converts the arguments of requests to those of the client. All functions throw `ApiError`. */
import type { AclEntry, MultiOperation, ZnodeBody } from '@meerkat/api';
import { decodeData } from '@meerkat/api/transfer';
import {
  type Acl,
  type MultiOperation as ClientOperation,
  type CreateMode,
  openAcl,
  parsePerms,
} from '@meerkat/client';
import { ApiError } from '../base/api-error.ts';

/** Returns an operation of a multi. */
export function operationOf(operation: MultiOperation): ClientOperation {
  const { op, path, version } = operation;
  if (op === 'create') {
    return { op, path, data: dataOf(operation), ...createOptionsOf(operation) };
  }
  refuseCreateOptions(operation);
  if (version === undefined) {
    const hint = 'Add the version that you have read, or -1 for any version.';
    throw versionRequired(`Cannot ${op} ${path}: the operation has no version.`, hint);
  }
  if (op !== 'set') return { op, path, version };
  if (operation.data !== undefined)
    return { op: 'setData', path, data: dataOf(operation), version };
  const message = `Cannot set ${path}: the operation has no data.`;
  throw new ApiError('BADARGUMENTS', message, 'To remove the data, send "data": null.');
}

/** Returns the bytes that a body describes. */
export function dataOf({ data = '', encoding = 'utf8' }: Partial<ZnodeBody>): Uint8Array | null {
  const bytes = decodeData({ data, encoding });
  if (bytes !== undefined) return bytes;
  throw new ApiError('BADARGUMENTS', 'The data is not base64.', 'For text, leave out "encoding".');
}

/** Returns the mode and the ACL of a new znode. */
export function createOptionsOf({ mode: name = 'persistent', acl }: Partial<ZnodeBody>): {
  mode: CreateMode;
  acl: Acl;
} {
  const mode = modes.get(name);
  if (mode !== undefined)
    return { mode, acl: acl === undefined ? openAcl : requireHashes(aclOf(acl)) };
  throw new ApiError(
    'BADARGUMENTS',
    `Cannot create: mode is ${JSON.stringify(name)}, expected persistent, sequential or container.`,
    'Ephemeral znodes need a session that outlives the request: use a ZooKeeper client.',
  );
}

/** Refuses an ACL for an existing znode, whose sender would believe it to be in force. */
export function refuseCreateOptions({ mode, acl }: Partial<ZnodeBody>): void {
  if (mode === undefined && acl === undefined) return;
  const hint = 'To change an ACL, use PUT /api/v1/acls/{path}.';
  throw new ApiError('BADARGUMENTS', '"acl" and "mode" apply only to new znodes.', hint);
}

/** Returns an ACL of the client. */
export function aclOf(entries: readonly AclEntry[]): Acl {
  return entries.map(({ scheme, id, permissions }) => ({
    scheme,
    id,
    perms: parsePerms(permissions),
  }));
}

/**
 * Refuses a digest entry with a password in place of the hash. ZooKeeper would store it in clear
 * text, and it would admit nobody.
 *
 * @param stored entries that the znode already has, and may keep
 */
export function requireHashes(acl: Acl, stored: Acl = []): Acl {
  const isNew = (id: string): boolean =>
    !stored.some((old) => old.scheme === 'digest' && old.id === id);
  if (!acl.some(({ scheme, id }) => scheme === 'digest' && !hasHash(id) && isNew(id))) return acl;
  throw new ApiError(
    'INVALIDACL',
    'Cannot set the ACL: a digest entry has no hash after its user. A password there would be stored as it is, and admit nobody.',
    'Sign in as that user and use the scheme auth, or compute the hash: printf user:password | openssl sha1 -binary | openssl base64',
  );
}

function hasHash(id: string): boolean {
  const [, text = ''] = /^[^:]*:(.*)$/s.exec(id) ?? [];
  const hash = Buffer.from(text, 'base64');
  return hashBytes.includes(hash.length) && hash.toString('base64') === text;
}

/** Those of MD5, SHA-1, SHA-2 and SHA-3, which `digestAlg` can name. */
const hashBytes = [16, 20, 28, 32, 48, 64];

/** Returns the version of a validated header `If-Match`; -1 for any version. */
export function expectedVersion(ifMatch: string | undefined): number {
  if (ifMatch !== undefined) return ifMatch === '*' ? -1 : Number(ifMatch.replaceAll('"', ''));
  throw versionRequired(
    'The request does not say which version it changes.',
    'Send If-Match with the version that you have read, or with * for any version. ' +
      'To create a znode, send If-None-Match: *.',
  );
}

function versionRequired(message: string, hint: string): ApiError {
  return new ApiError('VERSIONREQUIRED', message, hint, { status: 428 });
}

const modes = new Map<string, CreateMode>([
  ['persistent', 'persistent'],
  ['sequential', 'persistentSequential'],
  ['container', 'container'],
]);
