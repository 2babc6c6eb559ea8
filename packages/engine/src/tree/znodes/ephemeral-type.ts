/**
 * The meaning of a persisted `ephemeralOwner`: none, a session, a container, or a TTL. Source:
 * `EphemeralType.java` and `EphemeralTypeEmulate353.java`.
 */

import { JuteError } from '@meerkat/protocol';

/** The kinds of znodes. */
export const NodeKind = { persistent: 0, ephemeral: 1, container: 2, ttl: 3 } as const;

/** One of the kinds. */
export type NodeKind = (typeof NodeKind)[keyof typeof NodeKind];

/** The name of each kind, as the HTTP API and the tools for files show it. */
export const nodeKindNames = ['persistent', 'ephemeral', 'container', 'ttl'] as const;

/** The encodings of `ephemeralOwner` in use. */
export interface EphemeralTypeOptions {
  /** `zookeeper.extendedTypesEnabled`: a top byte of 0xff marks an extended type. */
  readonly extendedTypesEnabled: boolean;
  /** `zookeeper.emulate353TTLNodes`: any negative owner is a TTL, except for that of containers. */
  readonly emulate353TtlNodes: boolean;
}

/** A 64-bit owner in two signed halves. */
export interface EphemeralOwner {
  readonly hi: number;
  readonly lo: number;
}

/** The owner of a container: the smallest 64-bit integer, `0x8000000000000000`. */
export const containerOwner: EphemeralOwner = { hi: -0x80000000, lo: 0 };

/** An owner with an unknown extended type: the data was written by a later version. */
export class EphemeralOwnerError extends JuteError {
  override readonly name: string = 'EphemeralOwnerError';
}

/**
 * Returns the kind of a znode with this owner.
 * @throws EphemeralOwnerError when extended types are enabled and the type is not TTL
 */
export function nodeKindOf(hi: number, lo: number, options: EphemeralTypeOptions): NodeKind {
  if ((hi | lo) === 0) return NodeKind.persistent;
  const isContainer = hi === containerOwner.hi && lo === containerOwner.lo;
  if (options.extendedTypesEnabled) {
    if (options.emulate353TtlNodes && hi < 0 && !isContainer) return NodeKind.ttl;
    if (hi >>> 24 === 0xff) {
      if (featureOf(hi) === 0) return NodeKind.ttl;
      const owner = `0x${(hi >>> 0).toString(16)}${(lo >>> 0).toString(16).padStart(8, '0')}`;
      throw new EphemeralOwnerError(
        `The ephemeralOwner ${owner} has an extended type ` +
          'that this version does not know. Use a server of the version that wrote it.',
      );
    }
  }
  return isContainer ? NodeKind.container : NodeKind.ephemeral;
}

/**
 * Whether the owner is a session. Its znode has no children and is deleted with the session.
 * @throws EphemeralOwnerError see `nodeKindOf`
 */
export function isEphemeralOwner(hi: number, lo: number, options: EphemeralTypeOptions): boolean {
  return nodeKindOf(hi, lo, options) === NodeKind.ephemeral;
}

/**
 * Returns the owner for a TTL in milliseconds, given as two halves. Null unless the TTL is positive
 * and fits into 40 bits, about 34 years.
 */
export function ttlOwner(ttlHi: number, ttlLo: number): EphemeralOwner | null {
  if (ttlHi < 0 || ttlHi > 0xff || (ttlHi | ttlLo) === 0) return null;
  return { hi: 0xff000000 | ttlHi, lo: ttlLo };
}

/**
 * Returns the TTL of an owner, ms: its low 40 bits. Java uses 40 bits for the emulation of 3.5.3 as
 * well, although 3.5.3 itself wrote 60.
 */
export function ttlMsOf(hi: number, lo: number): number {
  return (hi & 0xff) * 0x1_0000_0000 + (lo >>> 0);
}

/** Returns the 16 bits between the mark and the value. */
function featureOf(hi: number): number {
  return (hi >>> 8) & 0xffff;
}
