import { type Acl, type Id, Perms } from '@meerkat/protocol';
import { defaultThresholds, type Thresholds } from '../base/thresholds.ts';
import { openAcl } from '../tree/znodes/acl-table.ts';
import { AclIndex, isAnyone } from './acl-index.ts';
import type { Schemes } from './scheme.ts';

/**
 * Checks a client's identities against ACLs (`ZooKeeperServer.checkACL`). An entry of a scheme that
 * the server does not have grants nothing.
 *
 * No client is granted more than a Java server would grant it.
 *
 * An ACL can have ten thousands of entries, a client dozens of identities, and one multi can need
 * fifty thousand checks of both. Long ACLs are therefore indexed, and results are cached for each
 * pair of ACL and identities. Both lists are immutable: a connection that proves another identity
 * gets a new list.
 */
export class Permissions {
  readonly #schemes: Schemes;
  readonly #skipsAcls: boolean;
  readonly #limits: Thresholds;
  readonly #clients = new WeakMap<readonly Id[], KnownClient>();
  readonly #indexes = new WeakMap<readonly Acl[], AclIndex>();
  readonly #namedEntries = new WeakMap<readonly Acl[], readonly Acl[]>();

  constructor(
    schemes: Schemes,
    {
      skipAcl,
      limits = defaultThresholds,
    }: { readonly skipAcl: boolean; readonly limits?: Thresholds },
  ) {
    this.#limits = limits;
    this.#schemes = schemes;
    this.#skipsAcls = skipAcl;
  }

  /**
   * Whether one of `ids` has one of the permissions in `perms`. An empty ACL grants everything, as
   * in ZooKeeper, and so does `skipACL`.
   */
  isPermitted(acl: readonly Acl[], perms: number, ids: readonly Id[]): boolean {
    if (acl === openAcl || acl.length === 0 || this.#skipsAcls) return true;
    if (acl.length * ids.length <= this.#limits.aclComparisonsMax) {
      const result = this.#compareAll(acl, perms, ids);
      if (result !== undefined) return result;
    }
    return (this.#cachedPermissions(acl, ids) & perms) !== 0;
  }

  /**
   * Whether an ACL makes its znode private to others than `ids`: they can change neither its data
   * nor its ACL, and another identity has a permission that they lack. So the creator of a
   * read-only znode is never shut out, unless it has given another identity more than itself.
   */
  isPrivate(acl: readonly Acl[], ids: readonly Id[]): boolean {
    if (this.isPermitted(acl, Perms.write | Perms.admin, ids)) return false;
    let granted = 0;
    for (const { perms } of acl) granted |= perms;
    return (granted & Perms.all & ~this.#cachedPermissions(acl, ids)) !== 0;
  }

  /** Like `isPermitted`, but without the entries for `world:anyone`. */
  isPermittedByName(acl: readonly Acl[], perms: number, ids: readonly Id[]): boolean {
    let named = this.#namedEntries.get(acl);
    if (named === undefined) {
      named = acl.filter(({ id }) => !isAnyone(id));
      this.#namedEntries.set(acl, named);
    }
    return named.length > 0 && this.isPermitted(named, perms, ids);
  }

  /** Whether no ACL applies to `ids`: they are those of a superuser, or `skipACL` is set. */
  isUnrestricted(ids: readonly Id[]): boolean {
    return this.#skipsAcls || this.#clientOf(ids).idsByScheme.has('super');
  }

  /** Checks short lists directly. Returns undefined when the result depends on a slow scheme. */
  #compareAll(acl: readonly Acl[], perms: number, ids: readonly Id[]): boolean | undefined {
    let result: false | undefined = false;
    for (const { perms: permitted, id } of acl) {
      const isWanted = (permitted & perms) !== 0;
      if (isWanted && isAnyone(id)) return true;
      for (const own of ids) {
        if (own.scheme === 'super') return true;
        if (!isWanted || own.scheme !== id.scheme) continue;
        const scheme = this.#schemes.get(own.scheme);
        if (scheme === undefined) continue;
        if (scheme.isSlow === true) result = undefined;
        else if (scheme.matches?.(own.id, id.id) ?? own.id === id.id) return true;
      }
    }
    return result;
  }

  #cachedPermissions(acl: readonly Acl[], ids: readonly Id[]): number {
    const client = this.#clientOf(ids);
    if (client.idsByScheme.has('super')) return Perms.all;
    const known = client.results.get(acl);
    if (known !== undefined) return known;
    const isLong = acl.length > Math.max(ids.length, this.#limits.aclSearchedEntriesMax);
    const perms = isLong ? this.#indexOf(acl).permissionsOf(ids) : this.#search(acl, client);
    if (++client.resultCount > this.#limits.aclResultsMax) {
      client.results = new WeakMap();
      client.resultCount = 1;
    }
    client.results.set(acl, perms);
    return perms;
  }

  #search(acl: readonly Acl[], client: KnownClient): number {
    let perms = 0;
    for (const entry of acl) if (this.#matches(entry.id, client)) perms |= entry.perms;
    return perms;
  }

  #matches(aclId: Id, client: KnownClient): boolean {
    if (isAnyone(aclId)) return true;
    const ownIds = client.idsByScheme.get(aclId.scheme);
    const scheme = this.#schemes.get(aclId.scheme);
    if (ownIds === undefined || scheme === undefined) return false;
    if (scheme.matches === undefined) return ownIds.has(aclId.id);
    for (const own of ownIds) if (scheme.matches(own, aclId.id)) return true;
    return false;
  }

  #clientOf(ids: readonly Id[]): KnownClient {
    const known = this.#clients.get(ids);
    if (known !== undefined) return known;
    const idsByScheme = new Map<string, Set<string>>();
    for (const { scheme, id } of ids) {
      idsByScheme.set(scheme, (idsByScheme.get(scheme) ?? new Set<string>()).add(id));
    }
    const client: KnownClient = { idsByScheme, results: new WeakMap(), resultCount: 0 };
    this.#clients.set(ids, client);
    return client;
  }

  #indexOf(acl: readonly Acl[]): AclIndex {
    const known = this.#indexes.get(acl);
    if (known !== undefined) return known;
    const index = new AclIndex(acl, this.#schemes, this.#limits.aclMatchedIdsMax);
    this.#indexes.set(acl, index);
    return index;
  }
}

/** The identities of a connection, and the permissions that were computed for them. */
interface KnownClient {
  readonly idsByScheme: ReadonlyMap<string, ReadonlySet<string>>;
  /** Cleared when there are `aclResultsMax` of them. */
  results: WeakMap<readonly Acl[], number>;
  resultCount: number;
}
