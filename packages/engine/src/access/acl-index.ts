import type { Acl, Id } from '@meerkat/protocol';
import type { Schemes } from './scheme.ts';

/** A long ACL, indexed by identity. */
export class AclIndex {
  readonly #schemes: Schemes;
  #ofAnyone = 0;
  /** The permissions of the entries, by scheme and id. */
  readonly #entries = new Map<string, Map<string, number>>();
  /**
   * Results for schemes whose entries have to be matched one by one, by `scheme:id`. Cleared when
   * there are `matchedIdsMax` of them.
   */
  readonly #matched = new Map<string, number>();
  readonly #matchedIdsMax: number;

  constructor(acl: readonly Acl[], schemes: Schemes, matchedIdsMax: number) {
    this.#matchedIdsMax = matchedIdsMax;
    this.#schemes = schemes;
    for (const { perms, id } of acl) {
      if (isAnyone(id)) this.#ofAnyone |= perms;
      else if (schemes.has(id.scheme)) this.#add(id, perms);
    }
  }

  /** Returns all permissions that the ACL grants to a client with these identities. */
  permissionsOf(ids: readonly Id[]): number {
    let perms = this.#ofAnyone;
    for (const id of ids) perms |= this.#permissionsOfOne(id);
    return perms;
  }

  #add({ scheme, id }: Id, perms: number): void {
    const entries = this.#entries.get(scheme) ?? new Map<string, number>();
    this.#entries.set(scheme, entries.set(id, (entries.get(id) ?? 0) | perms));
  }

  #permissionsOfOne({ scheme, id }: Id): number {
    const entries = this.#entries.get(scheme);
    if (entries === undefined) return 0;
    const matches = this.#schemes.get(scheme)?.matches;
    if (matches === undefined) return entries.get(id) ?? 0;
    const key = `${scheme}:${id}`;
    const known = this.#matched.get(key);
    if (known !== undefined) return known;
    let perms = 0;
    for (const [aclId, granted] of entries) if (matches(id, aclId)) perms |= granted;
    if (this.#matched.size >= this.#matchedIdsMax) this.#matched.clear();
    this.#matched.set(key, perms);
    return perms;
  }
}

/** Whether an ACL's id is `world:anyone`. */
export function isAnyone({ scheme, id }: Id): boolean {
  return scheme === 'world' && id === 'anyone';
}
