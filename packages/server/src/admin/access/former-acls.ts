import { type Acl, Perms } from '@meerkat/protocol';
import { adminLimits } from '../base/limits.ts';

/**
 * The restrictive ACLs that have left the tree, by setACL or with their znodes. They keep
 * protecting the names and data in the transaction log.
 */
export class FormerAcls {
  /** No ACL that has left after this zxid is missing. Infinity until `begin`. */
  completeSinceZxid: number = Infinity;
  /** The zxid at which the last one has left. */
  newestZxid = 0;
  readonly #bytesMax: number;
  /** Two halves. When the newer one is full, the older one is dropped. */
  #newer = new Map<string, FormerAcl[]>();
  #older = new Map<string, FormerAcl[]>();
  #newerBytes = 0;
  #olderEndZxid = 0;

  constructor(bytesMax: number = adminLimits.formerAclBytesMax) {
    this.#bytesMax = bytesMax;
  }

  /** Starts to keep ACLs, unless it has started. */
  begin(zxid: number): void {
    if (this.completeSinceZxid === Infinity) this.completeSinceZxid = zxid;
  }

  /** Whether `add` needs to be called for an ACL. */
  keeps(acl: readonly Acl[]): boolean {
    return this.completeSinceZxid !== Infinity && !isPublic(acl);
  }

  /** Adds the ACL that a path had until the transaction `endZxid`. */
  add(path: string, acl: readonly Acl[], endZxid: number): void {
    if (this.#newerBytes >= this.#bytesMax / 2) this.#dropOlder();
    const entries = this.#newer.get(path);
    if (entries === undefined) this.#newer.set(path, [{ acl, endZxid }]);
    else entries.push({ acl, endZxid });
    this.newestZxid = endZxid;
    this.#newerBytes += objectBytes + path.length;
    for (const { id } of acl) this.#newerBytes += objectBytes + id.id.length;
  }

  /** Returns the ACLs that have left a path after `zxid`. */
  after(path: string, zxid: number): (readonly Acl[])[] {
    if (zxid >= this.newestZxid) return [];
    return [...(this.#older.get(path) ?? []), ...(this.#newer.get(path) ?? [])]
      .filter(({ endZxid }) => endZxid > zxid)
      .map(({ acl }) => acl);
  }

  #dropOlder(): void {
    this.completeSinceZxid = Math.max(this.completeSinceZxid, this.#olderEndZxid);
    this.#older = this.#newer;
    this.#olderEndZxid = this.newestZxid;
    this.#newer = new Map();
    this.#newerBytes = 0;
  }
}

/** Whether every client may read. */
export function isPublic(acl: readonly Acl[]): boolean {
  return acl.some(letsAnyoneRead);
}

function letsAnyoneRead({ perms, id }: Acl): boolean {
  return (perms & Perms.read) !== 0 && id.scheme === 'world' && id.id === 'anyone';
}

interface FormerAcl {
  readonly acl: readonly Acl[];
  readonly endZxid: number;
}

/** The estimated size of an entry without its strings. */
const objectBytes = 128;
