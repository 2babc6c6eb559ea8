import { assert } from '@meerkat/protocol';
import { Stamp } from './node-layout.ts';
import { type NodeId, type NodeTable, noNode } from './node-table.ts';
import { OwnerColumn } from './owner-table.ts';

/**
 * A list of znodes in order of insertion, linked through the node table. A znode is in at most one:
 * that of its session, of the containers or of the TTL znodes.
 */
export class OwnedNodes {
  readonly #nodes: NodeTable;
  #head = noNode;
  #tail = noNode;
  #count = 0;
  /** Where `visitSome` continues; `noNode` for the start. */
  #next = noNode;

  constructor(nodes: NodeTable) {
    this.#nodes = nodes;
  }

  /** Number of znodes. */
  get count(): number {
    return this.#count;
  }

  /** The oldest znode; `noNode` for an empty list. */
  get first(): NodeId {
    return this.#head;
  }

  /** Returns the znode after `node`; `noNode` at the end. */
  after(node: NodeId): NodeId {
    return this.#nodes.owners.get(node, OwnerColumn.next);
  }

  add(node: NodeId): void {
    const tail = this.#tail;
    this.#nodes.owners.set(node, OwnerColumn.previous, tail);
    this.#nodes.owners.set(node, OwnerColumn.next, noNode);
    if (tail === noNode) this.#head = node;
    else this.#nodes.owners.set(tail, OwnerColumn.next, node);
    this.#tail = node;
    this.#count++;
  }

  remove(node: NodeId): void {
    const next = this.#nodes.owners.get(node, OwnerColumn.next);
    const previous = this.#nodes.owners.get(node, OwnerColumn.previous);
    if (node === this.#next) this.#next = next;
    assert(this.#count > 0, 'a list that loses a znode has one', node);
    assert(previous !== noNode || this.#head === node, 'a removed znode is in its list', node);
    if (previous === noNode) this.#head = next;
    else this.#nodes.owners.set(previous, OwnerColumn.next, next);
    if (next === noNode) this.#tail = previous;
    else this.#nodes.owners.set(next, OwnerColumn.previous, previous);
    this.#nodes.owners.set(node, OwnerColumn.next, noNode);
    this.#nodes.owners.set(node, OwnerColumn.previous, noNode);
    this.#count--;
  }

  /**
   * Continues a walk over the list, which may change between two calls. Visits up to `countMax`
   * znodes, oldest first.
   *
   * @param visit returns whether to continue
   * @returns whether the end was reached; the next call then starts again
   */
  visitSome(countMax: number, visit: (node: NodeId) => boolean): boolean {
    let node = this.#next === noNode ? this.#head : this.#next;
    let continues = true;
    for (let count = 0; node !== noNode && count < countMax && continues; count++) {
      continues = visit(node);
      node = this.after(node);
    }
    this.#next = node;
    return node === noNode;
  }

  /** Sorts by creation. A snapshot has the znodes in tree order. */
  sortByAge(): void {
    const nodes = this.toArray();
    const czxid = (node: NodeId): number => this.#nodes.zxid(node, Stamp.created);
    nodes.sort((a, b) => czxid(a) - czxid(b));
    this.#head = noNode;
    this.#tail = noNode;
    this.#next = noNode;
    this.#count = 0;
    for (const node of nodes) this.add(node);
  }

  /** Returns the znodes, oldest first. */
  toArray(): NodeId[] {
    // An array that grows leaves twice its size as garbage, which a full member has no room for.
    const nodes = new Array<NodeId>(this.#count);
    for (let at = 0, node = this.#head; node !== noNode; node = this.after(node))
      nodes[at++] = node;
    return nodes;
  }
}

/** The ephemeral znodes of a session. */
export interface SessionEphemerals {
  /** High half of the session id. */
  readonly hi: number;
  /** Low half of the session id. */
  readonly lo: number;
  readonly nodes: OwnedNodes;
}

/**
 * The ephemeral znodes of all sessions. As in ZooKeeper, a session that has had one stays listed
 * until it is closed (`DataTree.ephemerals`; `dump` shows it).
 */
export class Ephemerals {
  /** Number of znodes ever added. A list of ephemerals lacks none until it changes. */
  addedCount = 0;
  readonly #nodes: NodeTable;
  /** Sessions by the low half of their ids. Sessions with the same low half share an array. */
  readonly #sessions = new Map<number, SessionEphemerals[]>();
  #sessionCount = 0;
  #count = 0;

  constructor(nodes: NodeTable) {
    this.#nodes = nodes;
  }

  /** Number of ephemeral znodes. */
  get count(): number {
    return this.#count;
  }

  /** Number of listed sessions. */
  get sessionCount(): number {
    return this.#sessionCount;
  }

  get(sessionHi: number, sessionLo: number): SessionEphemerals | undefined {
    return this.#sessions.get(sessionLo)?.find((session) => session.hi === sessionHi);
  }

  /** Returns the number of ephemeral znodes of a session. */
  countOf(sessionHi: number, sessionLo: number): number {
    return this.get(sessionHi, sessionLo)?.nodes.count ?? 0;
  }

  /** Returns the ephemeral znodes of a session, oldest first. */
  of(sessionHi: number, sessionLo: number): NodeId[] {
    return this.get(sessionHi, sessionLo)?.nodes.toArray() ?? [];
  }

  add(node: NodeId, sessionHi: number, sessionLo: number): void {
    let session = this.get(sessionHi, sessionLo);
    if (session === undefined) {
      session = { hi: sessionHi, lo: sessionLo, nodes: new OwnedNodes(this.#nodes) };
      const sharing = this.#sessions.get(sessionLo);
      if (sharing === undefined) this.#sessions.set(sessionLo, [session]);
      else sharing.push(session);
      this.#sessionCount++;
    }
    session.nodes.add(node);
    this.addedCount++;
    this.#count++;
  }

  remove(node: NodeId, sessionHi: number, sessionLo: number): void {
    const session = this.get(sessionHi, sessionLo);
    assert(session !== undefined, 'the owner of an ephemeral is listed', node);
    session.nodes.remove(node);
    this.#count--;
  }

  /** Removes a session without ephemeral znodes. */
  close(sessionHi: number, sessionLo: number): void {
    const sharing = this.#sessions.get(sessionLo);
    const index = sharing?.findIndex((session) => session.hi === sessionHi) ?? -1;
    if (sharing === undefined || index === -1) return;
    assert(sharing[index]?.nodes.count === 0, 'a closed session owns nothing');
    sharing.splice(index, 1);
    if (sharing.length === 0) this.#sessions.delete(sessionLo);
    this.#sessionCount--;
  }

  /** Sorts the ephemeral znodes of every session by creation. */
  sortByAge(): void {
    for (const { nodes } of this.sessions()) if (nodes.count > 1) nodes.sortByAge();
  }

  /** Returns all listed sessions. */
  *sessions(): IterableIterator<SessionEphemerals> {
    for (const sharing of this.#sessions.values()) yield* sharing;
  }
}
