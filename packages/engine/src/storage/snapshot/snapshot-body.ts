import { JuteError, JuteReader } from '@meerkat/protocol';
import { snapshotAclBytesMax } from '../../base/limits.ts';
import { nodeTailBytes, type SnapshotTarget, sessionBytes } from './snapshot-format.ts';

/**
 * Reads the part that a snapshot file and a stream to a learner have in common: sessions, ACLs and
 * znodes, up to the final string "/". Owns no bytes: `take` gets the available ones.
 */
export class SnapshotBody {
  /** Offset after the last byte that `take` has read, also after an error. */
  position = 0;
  /** Number of bytes from `position` on that the next `take` needs to make progress. */
  neededBytes = 4;
  /** Number of sessions read. */
  sessionCount = 0;
  /** Number of znodes read. */
  nodeCount = 0;

  readonly #target: SnapshotTarget;
  readonly #itemBytesMax: number;
  readonly #reader: JuteReader = new JuteReader();
  #stage: Stage = Stage.sessionCount;
  #sessionsLeft = 0;
  #acls: AclScan | null = null;
  #aclsLeft = 0;

  /** @param itemBytesMax limit for a string or data, bytes */
  constructor(target: SnapshotTarget, itemBytesMax: number) {
    this.#target = target;
    this.#itemBytesMax = itemBytesMax;
  }

  /** Whether the final string "/" was read. */
  get isDone(): boolean {
    return this.#stage === Stage.end;
  }

  /**
   * Loads all complete items of `bytes[start, end)` and sets `position` after them. Ignores bytes
   * after the end of the body.
   *
   * @throws JuteError when the bytes are not a snapshot; loaded items stay in the target
   */
  take(bytes: Uint8Array, start: number, end: number): void {
    this.position = start;
    if (this.#stage === Stage.sessionCount) this.#takeSessionCount(bytes, end);
    if (this.#stage === Stage.sessions) this.#takeSessions(bytes, end);
    if (this.#stage === Stage.acls) this.#takeAcls(bytes, end);
    if (this.#stage === Stage.nodes) this.#takeNodes(bytes, end);
  }

  #takeSessionCount(bytes: Uint8Array, end: number): void {
    if (!this.#has(4, end)) return;
    this.#sessionsLeft = readInt(bytes, this.position);
    this.position += 4;
    this.#stage = Stage.sessions;
  }

  #takeSessions(bytes: Uint8Array, end: number): void {
    // As in Java, a negative count means none.
    for (; this.#sessionsLeft > 0; this.#sessionsLeft--) {
      if (!this.#has(sessionBytes, end)) return;
      const at = this.position;
      this.position += sessionBytes;
      const idHi = readInt(bytes, at);
      this.#target.loadSession(idHi, readInt(bytes, at + 4), readInt(bytes, at + 8));
      this.sessionCount++;
    }
    this.#stage = Stage.acls;
    this.neededBytes = 4;
  }

  /** Loads complete ACLs, one after the other. */
  #takeAcls(bytes: Uint8Array, end: number): void {
    if (this.#acls === null) {
      if (!this.#has(4, end)) return;
      this.#aclsLeft = readInt(bytes, this.position);
      this.position += 4;
      this.#acls = new AclScan(this.#itemBytesMax);
      this.#target.beginAcls();
    }
    for (; this.#aclsLeft > 0; this.#aclsLeft--) {
      const start = this.position;
      if (!this.#acls.advance(bytes, start, end)) {
        this.neededBytes = this.#acls.neededBytes;
        return;
      }
      this.position = start + this.#acls.length;
      this.#acls = new AclScan(this.#itemBytesMax);
      this.#target.loadAcl(this.#reader.reset(bytes, start, this.position));
    }
    this.#acls = null;
    this.#stage = Stage.nodes;
    this.neededBytes = 5;
  }

  #takeNodes(bytes: Uint8Array, end: number): void {
    const target = this.#target;
    for (;;) {
      const start = this.position;
      const pathEnd = this.#endOfCounted(bytes, start, 0, end);
      if (pathEnd < 0) return;
      if (pathEnd === start + 5 && bytes[start + 4] === slash) {
        if (this.nodeCount === 0) throw new JuteError('The snapshot has no root');
        this.position = pathEnd;
        this.#stage = Stage.end;
        return;
      }
      const dataEnd = this.#endOfCounted(bytes, pathEnd, nodeTailBytes, end);
      if (dataEnd < 0) return;
      target.loadNode(bytes, start, dataEnd + nodeTailBytes);
      this.position = dataEnd + nodeTailBytes;
      this.nodeCount++;
    }
  }

  #has(count: number, end: number): boolean {
    this.neededBytes = count;
    return this.position + count <= end;
  }

  /**
   * Returns the end of the string or buffer at `at`; -1 when it, and `more` bytes after it, are not
   * complete before `end`.
   */
  #endOfCounted(bytes: Uint8Array, at: number, more: number, end: number): number {
    let countedEnd = at + 4;
    if (countedEnd <= end) {
      countedEnd += checkedLength(readInt(bytes, at), this.#itemBytesMax);
      if (countedEnd + more <= end) return countedEnd;
    }
    this.neededBytes = countedEnd + more - this.position;
    return -1;
  }
}

/** Skips through one entry of the ACL table (long id, vector of ACL), as far as it is available. */
class AclScan {
  /** Number of bytes skipped so far. */
  length = 0;

  readonly #itemBytesMax: number;
  #entriesLeft = -1;
  /** The part that the next length or count belongs to. */
  #next: AclPart = AclPart.list;

  constructor(itemBytesMax: number) {
    this.#itemBytesMax = itemBytesMax;
  }

  /** Number of bytes up to the end of the next length or count, or of the entry. */
  get neededBytes(): number {
    return this.#isPassed ? this.length : this.length + headBytesOf(this.#next);
  }

  /** Whether all lengths and counts were read. The last string may be incomplete. */
  get #isPassed(): boolean {
    return this.#next === AclPart.scheme && this.#entriesLeft <= 0;
  }

  /**
   * Continues in the entry that starts at `start`. Returns true when it is complete and has
   * `length` bytes.
   */
  advance(bytes: Uint8Array, start: number, end: number): boolean {
    for (;;) {
      if (this.#isPassed) return start + this.length <= end;
      const at = start + this.neededBytes;
      if (at > end) return false;
      this.length += headBytesOf(this.#next);
      this.#takePart(readInt(bytes, at - 4));
      if (this.length <= snapshotAclBytesMax) continue;
      throw new JuteError(
        `An ACL in the snapshot has ${this.length} bytes, more than ${snapshotAclBytesMax}`,
      );
    }
  }

  #takePart(count: number): void {
    switch (this.#next) {
      case AclPart.list:
        this.#entriesLeft = count;
        this.#next = AclPart.scheme;
        return;
      case AclPart.scheme:
        this.length += checkedLength(count, this.#itemBytesMax);
        this.#next = AclPart.id;
        return;
      default:
        this.length += checkedLength(count, this.#itemBytesMax);
        this.#entriesLeft--;
        this.#next = AclPart.scheme;
    }
  }
}

const AclPart = {
  /** The count of the vector, after the id. */
  list: 0,
  /** The length of a scheme, after the permissions. */
  scheme: 1,
  /** The length of an id. */
  id: 2,
} as const;
type AclPart = (typeof AclPart)[keyof typeof AclPart];

/** Returns the number of bytes up to the end of a part's length or count. */
function headBytesOf(part: AclPart): number {
  return part === AclPart.list ? 12 : part === AclPart.scheme ? 8 : 4;
}

const Stage = { sessionCount: 0, sessions: 1, acls: 2, nodes: 3, end: 4 } as const;
type Stage = (typeof Stage)[keyof typeof Stage];

const slash = 0x2f;

function checkedLength(length: number, itemBytesMax: number): number {
  if (length >= -1 && length <= itemBytesMax) return Math.max(0, length);
  const rule = length < 0 ? '' : `, and more than ${itemBytesMax} need as high a jute.maxbuffer`;
  throw new JuteError(`A string or buffer has the length ${length}${rule}`);
}

function readInt(bytes: Uint8Array, at: number): number {
  const high = ((bytes[at] as number) << 24) | ((bytes[at + 1] as number) << 16);
  return high | ((bytes[at + 2] as number) << 8) | (bytes[at + 3] as number);
}
