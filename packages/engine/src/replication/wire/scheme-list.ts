/**
 * The authentication schemes of a learner, at the end of its FOLLOWERINFO or OBSERVERINFO.
 * ZooKeeper's leaders ignore these bytes, and its learners send none.
 *
 * A learner authenticates its clients, but the leader checks their writes. If the two have
 * different schemes, results depend on which member leads. That is only logged, because it is
 * unavoidable while a rolling restart adds a scheme.
 */
import type { JuteReader, JuteWriter } from '@meerkat/protocol';
import type { ReplicaState } from '../../transactions/replica-state.ts';

/** Returns a text that is equal on members with equal schemes: `digest(SHA1),ip,sasl`. */
export function schemeList({ schemes, config }: ReplicaState): string {
  const algorithm = config.digestAuth.algorithm.toUpperCase().replace(/[^A-Z0-9]/g, '');
  const digest = `digest(${algorithm === 'SHA' ? 'SHA1' : algorithm})`;
  return Array.from(schemes.keys(), (name) => (name === 'digest' ? digest : name))
    .sort()
    .join(',');
}

/** Appends the list to a packet. */
export function writeSchemeList(writer: JuteWriter, list: string): void {
  writer.writeInt(marker);
  writer.writeString(list);
}

/** Reads the rest of a packet. Returns null unless it starts with a list that is safe to log. */
export function readSchemeList(reader: JuteReader): string | null {
  if (reader.remaining < 8 || reader.readInt() !== marker) return null;
  const length = reader.readInt();
  if (length < 0 || length > Math.min(reader.remaining, listBytesMax)) return null;
  reader.position -= 4;
  const list = reader.readString();
  return /^[\w.,()-]+$/.test(list) ? list : null;
}

/** `auth` in ASCII. Distinguishes the list from fields that ZooKeeper may add. */
const marker = 0x61757468;
const listBytesMax = 1024;
