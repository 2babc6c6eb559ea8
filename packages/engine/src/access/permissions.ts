/**
 * Checks a client's identities against ACLs (`ZooKeeperServer.checkACL`).
 *
 * An ACL can have ten thousands of entries, a client a thousand identities, and one multi can need
 * fifty thousand checks of both. Long ACLs are therefore indexed, and results are cached for each
 * pair of ACL and identities. Both lists are immutable: a connection that proves another identity
 * gets a new list.
 */
import { type Acl, type Id, Perms } from '@meerkat/protocol';
import { openAcl } from '../tree/znodes/acl-table.ts';
import { addressMatches } from './access.ts';

/**
 * Whether one of `ids` has one of the permissions in `perms`. An empty ACL grants everything, as in
 * ZooKeeper.
 */
export function isPermitted(acl: readonly Acl[], perms: number, ids: readonly Id[]): boolean {
  if (acl === openAcl || acl.length === 0) return true;
  if (acl.length * ids.length <= comparisonsMax) {
    const result = compareAll(acl, perms, ids);
    if (result !== undefined) return result;
  }
  return (identitiesOf(ids).permissionsBy(acl) & perms) !== 0;
}

/**
 * Checks short lists without an index. Returns undefined when the result depends on addresses,
 * which are slow to compare.
 */
function compareAll(acl: readonly Acl[], perms: number, ids: readonly Id[]): boolean | undefined {
  let dependsOnAddress = false;
  for (const { perms: permitted, id } of acl) {
    const isWanted = (permitted & perms) !== 0;
    if (isWanted && isAnyone(id)) return true;
    for (const own of ids) {
      if (own.scheme === 'super') return true;
      if (!isWanted || own.scheme !== id.scheme) continue;
      if (id.scheme === 'ip') dependsOnAddress = true;
      else if (own.id === id.id) return true;
    }
  }
  return dependsOnAddress ? undefined : false;
}

const knownIdentities = new WeakMap<readonly Id[], ClientIdentities>();

function identitiesOf(ids: readonly Id[]): ClientIdentities {
  const known = knownIdentities.get(ids);
  if (known !== undefined) return known;
  const caller = new ClientIdentities(ids);
  knownIdentities.set(ids, caller);
  return caller;
}

/** The identities of a connection. */
class ClientIdentities {
  readonly #ids: readonly Id[];
  readonly #byScheme = new Map<string, Set<string>>();
  /** Results by ACL. Cleared when there are `knownAclsMax` of them. */
  #known = new WeakMap<readonly Acl[], number>();
  #knownCount = 0;

  constructor(ids: readonly Id[]) {
    this.#ids = ids;
    for (const { scheme, id } of ids) {
      const ofScheme = this.#byScheme.get(scheme);
      if (ofScheme === undefined) this.#byScheme.set(scheme, new Set([id]));
      else ofScheme.add(id);
    }
  }

  permissionsBy(acl: readonly Acl[]): number {
    if (this.#byScheme.has('super')) return Perms.all;
    const known = this.#known.get(acl);
    if (known !== undefined) return known;
    const isLong = acl.length > Math.max(this.#ids.length, shortAclEntries);
    const perms = isLong ? indexOf(acl).permissionsOf(this.#ids) : this.#searchedPermissions(acl);
    if (++this.#knownCount > knownAclsMax) {
      this.#known = new WeakMap();
      this.#knownCount = 1;
    }
    this.#known.set(acl, perms);
    return perms;
  }

  #searchedPermissions(acl: readonly Acl[]): number {
    let perms = 0;
    for (const entry of acl) if (this.#matches(entry.id)) perms |= entry.perms;
    return perms;
  }

  #matches(id: Id): boolean {
    if (isAnyone(id)) return true;
    const ofScheme = this.#byScheme.get(id.scheme);
    if (ofScheme === undefined) return false;
    if (id.scheme !== 'ip') return ofScheme.has(id.id);
    // A connection has one address.
    for (const address of ofScheme) if (addressMatches(address, id.id)) return true;
    return false;
  }
}

const indexes = new WeakMap<readonly Acl[], AclIndex>();

function indexOf(acl: readonly Acl[]): AclIndex {
  const known = indexes.get(acl);
  if (known !== undefined) return known;
  const index = new AclIndex(acl);
  indexes.set(acl, index);
  return index;
}

/** A long ACL, indexed by identity. */
class AclIndex {
  #ofAnyone = 0;
  readonly #byScheme = new Map<string, Map<string, number>>();
  readonly #networks: Acl[] = [];
  /**
   * Permissions that network expressions grant to an address. Cleared when there are
   * `knownAddressesMax` of them.
   */
  readonly #byAddress = new Map<string, number>();

  constructor(acl: readonly Acl[]) {
    for (const entry of acl) {
      const { scheme, id } = entry.id;
      if (isAnyone(entry.id)) this.#ofAnyone |= entry.perms;
      else if (scheme === 'ip') this.#networks.push(entry);
      else this.#add(scheme, id, entry.perms);
    }
  }

  permissionsOf(ids: readonly Id[]): number {
    let perms = this.#ofAnyone;
    for (const { scheme, id } of ids) {
      if (scheme === 'ip') perms |= this.#ofAddress(id);
      else perms |= this.#byScheme.get(scheme)?.get(id) ?? 0;
    }
    return perms;
  }

  #add(scheme: string, id: string, perms: number): void {
    let ofScheme = this.#byScheme.get(scheme);
    if (ofScheme === undefined) {
      ofScheme = new Map();
      this.#byScheme.set(scheme, ofScheme);
    }
    ofScheme.set(id, (ofScheme.get(id) ?? 0) | perms);
  }

  #ofAddress(address: string): number {
    const known = this.#byAddress.get(address);
    if (known !== undefined) return known;
    let perms = 0;
    for (const entry of this.#networks) {
      if (addressMatches(address, entry.id.id)) perms |= entry.perms;
    }
    if (this.#byAddress.size >= knownAddressesMax) this.#byAddress.clear();
    this.#byAddress.set(address, perms);
    return perms;
  }
}

function isAnyone({ scheme, id }: Id): boolean {
  return scheme === 'world' && id === 'anyone';
}

/** Number of comparisons that are cheaper than an index. */
const comparisonsMax = 16;
/** Length up to which an ACL is searched instead of indexed. */
const shortAclEntries = 16;
const knownAclsMax = 10_000;
const knownAddressesMax = 1000;
