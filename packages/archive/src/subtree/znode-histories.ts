/**
 * A log has the changes in the order of time, and a repair needs them in the order of paths. So
 * they are sorted, and each znode is then replayed by itself. No tree is ever in memory.
 */
import { OpCode, parentOf, type Zxid } from '@meerkat/protocol';
import type { Lifetime, LiveZnode, Numbers, Scratch } from '@meerkat/subtree';
import { ArchiveError } from '../base/archive-error.ts';
import { type Change, decodeTransaction, type Transaction } from '../base/transaction.ts';
import { aclSharer, copyOfData, type PastZnode } from '../base/znode.ts';
import { readRecords } from '../source/read-records.ts';
import { SnapshotDecoder } from '../source/snapshot-decoder.ts';
import type { Source } from '../source/source.ts';
import { replayChecked } from '../source/subtree.ts';
import { PathSorter } from './path-sorter.ts';

/** The fields of a past znode that a repair needs. */
export type PastState = Omit<PastZnode, 'path' | 'pzxid' | 'ctime' | 'mtime'>;

/** What a repair knows of one path. The target is the moment to which the repair returns. */
export interface ZnodeHistory {
  readonly path: string;
  /** The znode at the target. */
  target: PastState | undefined;
  /** The znode before its first selected change, and after its last one. */
  span?: { readonly before: PastState | undefined; after: PastState | undefined };
  /** Whether the changes between two selected ones have left the znode with other content. */
  isInterrupted: boolean;
  /**
   * The numbers with which the znode can return. A version is above all that had other content, so
   * caches and conditional writes notice the change. A counter is the highest one ever stored.
   */
  minimum: Numbers;
  /** How the last create or delete after the target has left the znode. */
  end?: Lifetime | 'deleted';
  live?: LiveZnode;
}

/** Collects the changes of some znodes. Call its methods in the order of the log. */
export class ZnodeHistories {
  readonly #sorter: PathSorter<Stretch>;
  readonly #sharedAcl = aclSharer();
  /** The owners of ephemerals, and whether each has ended by the target. */
  readonly #hasEnded = new Map<string, boolean>();

  constructor(scratch: Scratch) {
    this.#sorter = new PathSorter(scratch, { bytesOf, join });
  }

  /**
   * Reads the wanted znodes below a root as they were at the target.
   *
   * @throws ArchiveError when the source lacks that state
   */
  readTarget(source: Source, root: string, zxid: Zxid, isWanted: IsWanted): Promise<void> {
    const onZnode = (znode: PastZnode): void => {
      if (!isWanted(znode.path)) return;
      const { path, acl, kind, owner, ttlMs, czxid, mzxid, version, aversion, createCounter } =
        znode;
      if (owner !== null) this.#hasEnded.set(owner, false);
      const data = copyOfData(znode.data);
      const fields: PastState = {
        data,
        acl,
        kind,
        owner,
        ttlMs,
        czxid,
        mzxid,
        version,
        aversion,
        createCounter,
      };
      this.#sorter.add({ path, role: 'target', exists: true, fields });
    };
    const onReset = (): void => this.#sorter.clear();
    const snapshotTarget = () => new SnapshotDecoder({ onZnode, onReset }, root);
    const apply = (transaction: Transaction): void => {
      this.add(transaction, isWanted, () => 'target');
      // A closeSession need not list the ephemerals that it deletes.
      const { type, session } = transaction;
      if (type === OpCode.closeSession && this.#hasEnded.has(session))
        this.#hasEnded.set(session, true);
    };
    return replayChecked(source, { root, snapshotTarget, apply }, zxid);
  }

  /** Adds the changes of wanted znodes, and copies their data. */
  add({ changes, zxid }: Transaction, isWanted: IsWanted, roleOf: (path: string) => Role): void {
    for (const change of changes) {
      const { path } = change;
      if (isWanted(path)) this.#addChange(change, zxid, roleOf(path));
      if (change.type !== 'create' || !isWanted(parentOf(path))) continue;
      const createCounter = change.parentCreateCounter;
      this.#sorter.add(
        roleOf(path) === 'target'
          ? { path: parentOf(path), role: 'target', fields: { createCounter } }
          : { path: parentOf(path), role: 'counter', minimum: { ...noNumbers, createCounter } },
      );
    }
  }

  /** Reads the source from `afterZxid` to its end, or to its first gap or damage. */
  async readLater(source: Source, afterZxid: Zxid, isWanted: IsWanted): Promise<void> {
    try {
      await readRecords(source, { afterZxid }, ({ bytes, start, end }) => {
        this.add(decodeTransaction(bytes, start, end), isWanted, () => 'later');
      });
    } catch (error) {
      // The target is intact. A history without an `end` shows that its numbers may be too low.
      if (!(error instanceof ArchiveError)) throw error;
    }
  }

  addLive(path: string, live: LiveZnode): void {
    this.#sorter.add({ path, role: 'live', live });
  }

  /**
   * Yields the history of each path, sorted. Can be called once.
   *
   * @param isSame whether two states of a znode have the same content
   */
  *take(isSame: IsSame = () => true): Generator<ZnodeHistory, void, undefined> {
    let history: ZnodeHistory | undefined;
    let state: PastState | undefined;
    for (const stretch of this.#sorter.take()) {
      const { path, role } = stretch;
      if (history?.path !== path) {
        if (history !== undefined) yield history;
        history = { path, target: undefined, isInterrupted: false, minimum: noNumbers };
        state = undefined;
      }
      const before = state;
      if (role !== 'later') state = stateAfter(state, stretch);
      if (role === 'target') {
        if (state?.owner && this.#hasEnded.get(state.owner)) state = undefined;
        history.target = state;
        history.minimum = highest(noNumbers, state);
        continue;
      }
      history.minimum = highest(history.minimum, stretch.minimum);
      if (stretch.live !== undefined) history.live = stretch.live;
      if (stretch.exists !== undefined)
        history.end = stretch.exists ? (stretch.fields as Lifetime) : 'deleted';
      if (role !== 'selected') continue;
      history.isInterrupted ||=
        history.span !== undefined && !isSame(path, history.span.after, before);
      history.span ??= { before, after: state };
      history.span.after = state;
    }
    if (history !== undefined) yield history;
  }

  #addChange(change: Change, zxid: Zxid, role: Role): void {
    const { path, type } = change;
    const fields = role === 'later' ? lifetimeOf(change) : this.#fieldsOf(change, zxid);
    if (role === 'target' && fields?.owner) this.#hasEnded.set(fields.owner, false);
    const stretch: Stretch = { path, role };
    if (fields !== undefined) stretch.fields = fields;
    if (type === 'create' || type === 'delete') stretch.exists = type === 'create';
    if (role !== 'target' && type !== 'delete') stretch.minimum = minimumAfter(change);
    this.#sorter.add(stretch);
  }

  #fieldsOf(change: Change, zxid: Zxid): Partial<PastState> | undefined {
    if (change.type === 'delete') return undefined;
    if (change.type === 'setAcl')
      return { acl: this.#sharedAcl(change.acl), aversion: change.version };
    const data = copyOfData(change.data);
    if (change.type === 'set') return { data, version: change.version, mzxid: zxid };
    const { kind, owner, ttlMs } = change;
    const acl = this.#sharedAcl(change.acl);
    return { data, acl, kind, owner, ttlMs, czxid: zxid, mzxid: zxid, ...noNumbers };
  }
}

type IsWanted = (path: string) => boolean;
type IsSame = (path: string, a: PastState | undefined, b: PastState | undefined) => boolean;

/**
 * What a change means to a repair: it leads up to the `target`, is `selected` for an undo, is an
 * `other` one in the range of the undo, or comes `later`, where only its numbers matter.
 */
type Role = 'target' | 'selected' | 'other' | 'later';

/** Successive changes of one znode with one role, as their sum. */
interface Stretch {
  readonly path: string;
  /** A `counter` is the create of a child after the target. */
  readonly role: Role | 'counter' | 'live';
  /** Absent without a create and a delete. */
  exists?: boolean | undefined;
  /** The changes overwrite these, so a replay over a fuzzy snapshot ends in the exact state. */
  fields?: Partial<PastState> | undefined;
  minimum?: Numbers | undefined;
  readonly live?: LiveZnode;
}

/** A busy znode takes one stretch for each role, however many changes it has. */
function join(first: Stretch, second: Stretch): Stretch | undefined {
  const isCounter = second.role === 'counter' && first.role !== 'target' && first.role !== 'live';
  if (first.role !== second.role && !isCounter) return undefined;
  const { exists = first.exists } = second;
  const fields =
    second.exists === undefined ? overwritten(first.fields, second.fields) : second.fields;
  return {
    ...first,
    exists,
    fields,
    minimum: second.minimum ? highest(second.minimum, first.minimum) : first.minimum,
  };
}

function stateAfter(state: PastState | undefined, stretch: Stretch): PastState | undefined {
  if (stretch.exists !== undefined)
    return stretch.exists ? (stretch.fields as PastState) : undefined;
  return state && (overwritten(state, stretch.fields) as PastState);
}

/** A fuzzy snapshot may have the counter of a later child. */
function overwritten(old: Stretch['fields'], fields: Stretch['fields']): Stretch['fields'] {
  if (old === undefined || fields === undefined) return old ?? fields;
  const isBehind = (fields.createCounter ?? Infinity) < (old.createCounter ?? -Infinity);
  return { ...old, ...fields, ...(isBehind && { createCounter: old.createCounter }) };
}

function lifetimeOf(change: Change): Partial<PastState> | undefined {
  return change.type === 'create' ? { kind: change.kind, ttlMs: change.ttlMs } : undefined;
}

function minimumAfter(change: Exclude<Change, { type: 'delete' }>): Numbers {
  if (change.type === 'create') return afterCreate;
  return {
    ...noNumbers,
    [change.type === 'set' ? 'version' : 'aversion']: (change.version + 1) | 0,
  };
}

function highest(numbers: Numbers, other: Numbers | undefined): Numbers {
  if (other === undefined) return numbers;
  return {
    version: Math.max(numbers.version, other.version),
    aversion: Math.max(numbers.aversion, other.aversion),
    createCounter: Math.max(numbers.createCounter, other.createCounter),
  };
}

const noNumbers: Numbers = { version: 0, aversion: 0, createCounter: 0 };
const afterCreate: Numbers = { version: 1, aversion: 1, createCounter: 0 };

function bytesOf({ path, fields, live }: Stretch): number {
  const data = (fields ?? live)?.data;
  return stretchBytes + path.length + (data ? arrayBytes + data.length : 0);
}

/** Memory of the objects of a stretch, and of those of its data. */
const stretchBytes = 250;
const arrayBytes = 200;
