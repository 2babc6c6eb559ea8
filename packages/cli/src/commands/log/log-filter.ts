import {
  ArchiveError,
  type Change,
  type Point,
  type Stamp,
  type Transaction,
} from '@meerkat/archive';
import { isInSubtree } from '@meerkat/protocol';
import { errorOf } from '../../past/files/file-json.ts';
import { transactionNames } from '../../past/files/transaction-text.ts';

/** The filters of `meerkat log`. A transaction has to pass all of them. */
export interface LogFilters {
  readonly path?: string;
  readonly session?: string;
  readonly from?: Point;
  readonly to?: Point;
  readonly op?: readonly string[];
}

/** Decides whether a transaction, which was decoded from `body`, is printed. */
export type LogFilter = (transaction: Transaction, body: Uint8Array) => boolean;

/**
 * Combines filters. An operation matches the type of a transaction or one of its changes, so
 * `delete` also finds the deletions of a multi or a closeSession.
 *
 * @throws ArchiveError for an unknown operation
 */
export function logFilter({ path, session, from, to, op }: LogFilters): LogFilter {
  const names = op?.map(knownName);
  const isNamed = (name: string) => names === undefined || names.includes(name);
  return (transaction, body) => {
    if (session !== undefined && transaction.session !== session) return false;
    if (from !== undefined && distanceAfter(from, transaction) < 0) return false;
    if (to !== undefined && distanceAfter(to, transaction) > 0) return false;
    const changes = transaction.changes.filter((change) => isInSubtree(change.path, path ?? '/'));
    if (path !== undefined && changes.length === 0) return false;
    return (
      isNamed(transactionNames[transaction.type]) ||
      changes.some(({ type }) => isNamed(changeNames[type])) ||
      (isNamed('error') && errorOf(transaction, body) !== undefined)
    );
  };
}

const changeNames: Record<Change['type'], string> = {
  create: 'create',
  set: 'setData',
  setAcl: 'setACL',
  delete: 'delete',
};

function knownName(text: string): string {
  const names = Object.values(transactionNames);
  const name = names.find((known) => known.toLowerCase() === text.toLowerCase());
  if (name !== undefined) return name;
  throw new ArchiveError(`Cannot filter: --op is ${text}, expected one of ${names.join(', ')}`);
}

function distanceAfter(point: Point, { zxid, timeMs }: Stamp): number {
  if (point.kind === 'latest') return -1;
  return point.kind === 'zxid' ? zxid - point.zxid : timeMs - point.timeMs;
}
