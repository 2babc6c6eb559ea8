/** Disks and stores for commands that stay root, by the rule of `machine/file-owner.ts`. */
import type { ObjectStore } from '@meerkat/archive';
import { blockingFiles, FolderStore, openStore } from '@meerkat/archive/node';
import { NodeDisk } from '@meerkat/server/offline';
import { userFor } from '../machine/file-owner.ts';
import { ownerOfMember } from '../machine/member-owner.ts';
import { asUserSync } from '../machine/service-user.ts';

/**
 * Returns a disk for reading the files of a member. Its background operations must not be used.
 *
 * @param place see `ownerOfMember`
 */
export function diskOf(place: string): NodeDisk {
  const owner = ownerOfMember(place);
  if (owner === null) return new NodeDisk();
  return new Proxy(new NodeDisk(), {
    get(disk, name) {
      const member: unknown = Reflect.get(disk, name);
      if (typeof member !== 'function') return member;
      return (...args: unknown[]): unknown =>
        asUserSync(owner, (): unknown => member.apply(disk, args));
    },
  });
}

/** Like `openStore`. */
export async function storeAt(address: string): Promise<ObjectStore> {
  const store = await openStore(address);
  const user = store instanceof FolderStore ? userFor(store.address) : null;
  if (user === null) return store;
  return new FolderStore(
    store.address,
    blockingFiles((access) => asUserSync(user, access)),
  );
}
