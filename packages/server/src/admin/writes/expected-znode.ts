/** Writes with the header `Meerkat-Expect`, which applies them only to the znode that it names. */
import type { IncomingHttpHeaders } from 'node:http';
import type { MultiOperation, Stat, ZooKeeper } from '@meerkat/client';
import { assert, type Expectation, expectationSizes, parentOf } from '@meerkat/protocol';
import { ApiError } from '../base/api-error.ts';

/** Returns the condition of a validated header; undefined without one. */
export function expectationOf(headers: IncomingHttpHeaders): Expectation | undefined {
  const fields = headers['meerkat-expect']?.toString().split(',');
  const pairs = fields?.map((field) => field.trim().split('='));
  return pairs && Object.fromEntries(pairs.map(([name = '', value]) => [name, Number(value)]));
}

/** The bytes that a condition adds to a request: the two headers of a multi, and an expectation. */
export const conditionBytes = 2 * 9 + expectationSizes.markerBytes + expectationSizes.entryBytes;

type Expected<Op> = Omit<Extract<MultiOperation, { op: Op }>, 'op'> & { expect: Expectation };

/**
 * Creates a znode. The leader refuses that unless the parent meets `expect`.
 *
 * @throws ApiError BADVERSION, and the errors of the client
 */
export async function createExpected(
  zk: ZooKeeper,
  create: Expected<'create'>,
  hasRoom = true,
): Promise<{ path: string; stat: Stat }> {
  await requireExpected(zk, parentOf(create.path), create.expect);
  if (!hasRoom) {
    const { path, data = null, expect: _, ...options } = create;
    return zk.createWithStat(path, data, options);
  }
  const [result] = await zk.multi([{ op: 'create', ...create, withStat: true }]);
  assert(result?.op === 'create', 'a multi has the results of its operations');
  const { path, stat } = result;
  return { path, stat: stat ?? (await zk.getAcl(path)).stat };
}

/**
 * Sets the data of a znode. The leader refuses that unless the znode meets `expect`.
 *
 * @throws ApiError BADVERSION, and the errors of the client
 */
export async function setExpected(
  zk: ZooKeeper,
  set: Expected<'setData'> & { version: number },
  hasRoom = true,
): Promise<Stat> {
  await requireExpected(zk, set.path, set.expect);
  // ZooKeeper checks only the version in the record.
  const version = set.version === -1 ? (set.expect.version ?? -1) : set.version;
  // No condition fits beside a value that fills its request. The leader then checks the version.
  if (!hasRoom) return zk.setData(set.path, set.data, { version });
  const [result] = await zk.multi([{ op: 'setData', ...set, version }]);
  assert(result?.op === 'setData', 'a multi has the results of its operations');
  return result.stat;
}

/**
 * Reads a znode, and compares it with `expect`. This names the difference, and is the only check of
 * identity and ACL under a leader that runs ZooKeeper.
 *
 * @throws ApiError BADVERSION, and the errors of the client
 */
async function requireExpected(zk: ZooKeeper, path: string, expect: Expectation): Promise<void> {
  const [, { stat }] = await Promise.all([zk.sync(), zk.getAcl(path)]);
  requireStat(path, stat, expect);
}

/**
 * @param stat undefined if the znode is missing or unreadable
 * @throws ApiError BADVERSION unless the stat meets `expect`
 */
export function requireStat(
  path: string,
  stat: Readonly<Record<'czxid' | 'aversion' | 'version', number | bigint>> | undefined,
  expect: Expectation = {},
): void {
  for (const [field, difference] of differences) {
    if (expect[field] === undefined || expect[field] === Number(stat?.[field])) continue;
    const hint = 'Nothing is written. Look at the znode again.';
    throw new ApiError(
      'BADVERSION',
      `${path} ${stat ? difference : 'is gone, or unreadable'}.`,
      hint,
      { details: { path } },
    );
  }
}

const differences = [
  ['czxid', 'was deleted and created again'],
  ['aversion', 'has another ACL'],
  ['version', 'has another value'],
] as const;
