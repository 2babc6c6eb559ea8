import assert from 'node:assert/strict';
import type { Received, Reply, ScriptedClient } from '@meerkat/world';
import { describeReply } from '../model/describe-reply.ts';
import { answerRead, type ModelRead } from '../model/model-reads.ts';
import type { ModelCaller, ModelChange, ModelTree, ModelWrite } from '../model/model-tree.ts';
import { ModelWatches } from '../model/model-watches.ts';

/** All transactions in order, with their trees and changes. */
export interface ModelHistory {
  readonly lastZxid: number;
  treeAt(zxid: number): ModelTree;
  changesOf(zxid: number): readonly ModelChange[];
  /** Whether the changes of a transaction may come in any order: those of a closeSession. */
  isUnordered(zxid: number): boolean;
}

/** A pending request and the expectations for its reply. */
export type Expected =
  | { readonly xid: number; readonly read: ModelRead; readonly zxidMin: number }
  | {
      readonly xid: number;
      readonly write: ModelWrite;
      readonly zxid: number;
      readonly err: number;
      readonly body: unknown;
    };

/**
 * Checks one connection from the client's side. Replies come in request order and match the model
 * at their zxid. Zxids never decrease. The connection receives exactly the events of its watches,
 * each before the first reply that shows the change.
 */
export class ModelClient {
  readonly client: ScriptedClient;
  readonly caller: ModelCaller;
  /** Requests without an answer yet. */
  readonly expected: Expected[] = [];
  /** When the server last heard from it, monotonic ms. */
  heardMs = 0;
  /** The newest zxid seen in a reply. */
  seenZxid: number;
  readonly #watches = new ModelWatches();
  readonly #history: ModelHistory;
  /** Transactions up to here have fired their watches. */
  #firedZxid: number;
  /** Events that have to come next; of one transaction at a time. */
  #due: { readonly zxid: number; readonly events: string[] } = { zxid: 0, events: [] };
  #caughtUp: string[] = [];

  constructor(client: ScriptedClient, caller: ModelCaller, history: ModelHistory, zxid: number) {
    this.client = client;
    this.caller = caller;
    this.#history = history;
    this.seenZxid = zxid;
    this.#firedZxid = zxid;
  }

  /** Checks the received packets. */
  check(): void {
    for (const each of this.client.take()) this.#checkOne(each);
  }

  /** Checks that every event has arrived. Call it when nothing is in flight. */
  checkAllEvents(): void {
    this.#fireUpTo(this.#history.lastZxid);
    assert.deepEqual(this.#due.events, [], `events of ${this.#due.zxid} that never came`);
  }

  #checkOne(received: Received): void {
    if (received.kind === 'handshake') return;
    if (received.kind === 'event') {
      const event = `${received.event.type} ${received.event.path}`;
      if (received.zxid === -1) this.#caughtUp.push(event);
      else this.#checkEvent(event, received.zxid);
    } else if (received.reply.xid > 0) {
      this.#checkReply(received.reply);
    }
  }

  #checkEvent(event: string, zxid: number): void {
    this.#fireUpTo(zxid);
    assert.equal(
      this.#due.zxid,
      zxid,
      `event ${event} of ${zxid}, due are ${this.#due.events.join()}`,
    );
    const index = this.#history.isUnordered(zxid) ? this.#due.events.indexOf(event) : 0;
    assert.equal(
      this.#due.events[index],
      event,
      `event of ${zxid}, due are ${this.#due.events.join()}`,
    );
    this.#due.events.splice(index, 1);
  }

  #checkReply(reply: Reply): void {
    const expected = this.expected.shift();
    assert.ok(expected !== undefined, `reply ${reply.xid} to no request`);
    assert.equal(reply.xid, expected.xid, 'replies in order');
    this.#fireUpTo(reply.zxid);
    assert.deepEqual(this.#due.events, [], `events of ${this.#due.zxid} missing at ${reply.zxid}`);
    assert.ok(reply.zxid >= this.seenZxid, `zxid ${reply.zxid} after ${this.seenZxid}`);
    this.seenZxid = reply.zxid;
    if ('write' in expected) {
      const { write, zxid, err, body } = expected;
      const what = JSON.stringify(write);
      assert.equal(reply.zxid, zxid, `zxid of ${what}`);
      assert.equal(reply.err, err, `error of ${what}`);
      if (err === 0) assert.deepEqual(describeReply(write, reply), body ?? {}, what);
      return;
    }
    const { read, zxidMin } = expected;
    const what = JSON.stringify(read);
    assert.ok(reply.zxid >= zxidMin, `${what} at ${reply.zxid}, not before ${zxidMin}`);
    const next = this.expected.find((each) => 'write' in each);
    assert.ok(next === undefined || reply.zxid < (next as { zxid: number }).zxid, 'a later write');
    const answer = answerRead(this.#history.treeAt(reply.zxid), read, this.caller, this.#watches);
    assert.equal(reply.err, answer.err, `error of ${what}`);
    if (answer.err === 0) assert.deepEqual(describeReply(read, reply), answer.body ?? {}, what);
    assert.deepEqual(this.#caughtUp, answer.events ?? [], `events of ${what}`);
    this.#caughtUp = [];
  }

  /** Fires watches for the next transactions, up to the first one that produces an event. */
  #fireUpTo(zxid: number): void {
    while (this.#due.events.length === 0 && this.#firedZxid < zxid) {
      this.#firedZxid++;
      const changes = this.#history.changesOf(this.#firedZxid);
      const events = changes.flatMap((change) => this.#watches.fire(change, this.caller));
      this.#due = { zxid: this.#firedZxid, events };
    }
  }
}
