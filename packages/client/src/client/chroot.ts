import { childPath } from '@meerkat/protocol';
import type { Acl } from '../base/acl.ts';
import { createBody, createOperation } from '../operations/create.ts';
import { exists } from '../operations/data.ts';
import { untilAnswered } from '../requests/retry.ts';
import type { Connection } from '../requests/waits.ts';
import { createParents, type ParentAccess } from '../znodes/create-parents.ts';
import type { Calls } from './calls.ts';

/**
 * Creates the chroot of a client and its parents as persistent znodes, unless they exist.
 *
 * @param calls of the same session, but without a chroot
 */
export async function createChroot(
  calls: Calls,
  chroot: string,
  acl: Acl,
  connection: Connection,
): Promise<void> {
  const zk: ParentAccess = {
    chroot: '/',
    ...connection,
    exists: (path, options) => calls.read(exists, path, options),
    create(path, value, options) {
      const body = createBody(value, options, acl);
      return calls.call(createOperation(body.mode, false), path, body, options) as Promise<string>;
    },
  };
  // Check first: a failed create is still a transaction, and the client may lack the permission to
  // create.
  if ((await untilAnswered(zk, (request) => zk.exists(chroot, request))) !== null) return;
  await createParents(zk, childPath(chroot, 'child'), { mode: 'persistent' });
}
