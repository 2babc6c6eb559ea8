/**
 * What Meerkat tells about znodes beyond their Stats and ACLs. Both requests are a getACL.
 *
 * The kind of a znode follows the records, where ZooKeeper neither looks nor writes:
 *
 * ```
 * request: int marker
 * reply:   long 0 for a persistent or ephemeral znode, -1 for a container, or else the TTL in ms
 * ```
 *
 * The readers that the rules admit have a path that no znode has, so ZooKeeper answers NONODE:
 *
 * ```
 * request: `readerZonesPrefix` and the path of a subtree, which need not exist
 * reply:   a vector of zones, each with a string path and a vector of strings
 * ```
 */

/** `MKK1` */
export const kindMarker = 0x4d4b4b31;

/** Stands for a container, in the place of a TTL. */
export const containerTtl = -1;

export const readerZonesPrefix = 'meerkat-readers';

/**
 * A subtree in which the rules admit the same readers, down to the next zone. The ACLs apply as
 * well, and superusers pass both. An ensemble without a confine rule has no zones.
 */
export interface ReaderZone {
  readonly path: string;
  /** The clients of the confine rules that admit them, and `unconfinedReaders` unless reserved. */
  readonly readers: readonly string[];
}

/** Stands for all clients without a confine rule. The client of a rule has a colon. */
export const unconfinedReaders = 'unconfined';
