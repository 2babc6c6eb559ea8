/**
 * Makes a replica behave like ZooKeeper 3.8 where that matters to the other members.
 *
 * - As a follower, it keeps proposals in a queue while its disk is busy, and applies commits
 *   meanwhile. The queue is lost when the link ends [ZOOKEEPER-4409, 4712]. It then votes and
 *   reconnects with the zxid of its tree.
 * - It applies the proposals in its log when a role has ended.
 * - It writes a snapshot before it leads, and answers the syncs of learners without a quorum.
 * - It has no history id, and does not prove its tree. It never backs off, and waits for
 *   `initLimit`.
 * - It knows only public session passwords.
 * - It sends none of Meerkat's additions (`java-wire.ts`).
 *
 * As a leader, it repairs other such members, like a Java leader with `forceSnapshotSync`.
 * Otherwise ZooKeeper's own fault would lose their data.
 */
import {
  finishAdoption,
  type Member,
  opCodeOf,
  type Replica,
  recordHeadBytes,
  recoveredChain,
  recoveryOptionsOf,
  snapshotBytes,
  snapshotFileName,
  type TransactionLog,
  zxidIn,
} from '@meerkat/engine';
import { asZxid, formatZxid, OpCode, type Zxid } from '@meerkat/protocol';
import type { SimulatedPeerNetwork } from '@meerkat/world';
import { speakLikeJava } from './java-wire.ts';
import { recover } from './plain-recovery.ts';

/**
 * Changes a replica that has not started yet.
 * @param note receives lines for the trace
 */
export function behaveLikeJava(
  { member, state }: Replica,
  peers: SimulatedPeerNetwork,
  note: (text: string) => void,
): void {
  if (member === null) return;
  speakLikeJava(member, peers);
  const queue = new LogQueue(member, note);
  const { storage, database, epochs, ensemble, disk, config } = member.context;
  Object.defineProperty(member.context.backoff, 'isActive', { value: false });
  Object.defineProperty(member.context.voters, 'isMixed', { value: true });
  state.passwords.adopt = () => {};
  storage.history.update = () => {};
  storage.history.recorder.abandon();
  const updateLater = storage.history.updateLater.bind(storage.history);
  storage.history.updateLater = (_change, next) => updateLater(null, next);
  storage.recovery.start.run = () => {
    finishAdoption(disk, config.dataDir, config.dataLogDir);
    const report = recover(disk, recoveryOptionsOf(config), database);
    storage.history.recorder.begin(recoveredChain(report));
    return report;
  };
  const open = storage.open.bind(storage);
  storage.open = () => queue.attach(open());
  precede(member, 'onDurable', () => queue.write());
  precede(member, 'onRoleEnded', () => queue.lose());
  precede(member.context, 'settleTree', () => member.context.applyProposals());
  precede(member, 'close', () => queue.clear());
  precede(member, 'onServing', () => answerSyncsAlone(member));
  precede(epochs, 'enter', () => {
    if (member.leaderId === ensemble.myId) writeSnapshot(member);
  });
}

/** The proposals that wait for the disk (`SyncRequestProcessor.queuedRequests`). */
class LogQueue {
  readonly #member: Member;
  readonly #note: (text: string) => void;
  readonly #records: { readonly zxid: Zxid; readonly bytes: Uint8Array }[] = [];
  #append: (bytes: Uint8Array, zxid: Zxid) => void = () => {};

  constructor(member: Member, note: (text: string) => void) {
    this.#member = member;
    this.#note = note;
  }

  /** Puts the queue in front of a log. */
  attach(log: TransactionLog): TransactionLog {
    const endRecord = log.endRecord.bind(log);
    this.#append = (bytes, zxid) => {
      const start = log.beginRecord();
      log.writer.writeBytes(bytes, 0, bytes.length);
      endRecord(start, zxid);
    };
    log.endRecord = (start, zxid) => {
      const isBusy = log.pendingCount > 0 || this.#records.length > 0;
      if (!isBusy || this.#member.role !== 'following') return endRecord(start, zxid);
      const { bytes, length } = log.writer;
      this.#records.push({ zxid, bytes: bytes.slice(start + recordHeadBytes, length) });
      log.cancelRecord(start);
    };
    precede(log, 'barrier', () => this.write());
    return log;
  }

  /** Hands the queue to the log. */
  write(): void {
    for (const { bytes, zxid } of this.#records.splice(0)) this.#append(bytes, zxid);
  }

  clear(): void {
    this.#records.length = 0;
  }

  /** Drops the queue. The tree gets the proposals that are in the log, and keeps later commits. */
  lose(): void {
    const { recent, state, storage } = this.#member.context;
    const [first] = this.#records;
    // The engine's snapshots rely on the log of the time in which they are written.
    if (first === undefined || storage.snapshots.isWriting) return this.write();
    const committed = this.#records.filter(({ zxid }) => zxid <= state.lastProcessedZxid);
    this.#note(
      `drops ${this.#records.length} proposals from ${formatZxid(first.zxid)} on, ${committed.length} of them committed`,
    );
    this.clear();
    // They are applied when the member no longer serves, like all proposals in its log.
    const logged: Uint8Array[] = [];
    for (let n = recent.committedEnd; n < recent.end && recent.zxidOf(n) < first.zxid; n++) {
      logged.push(recent.blockOf(n).slice(recent.bodyStart(n), recent.bodyEnd(n)));
    }
    recent.clear();
    for (const bytes of logged) recent.add(bytes, 0, bytes.length, asZxid(zxidIn(bytes, 0)));
  }
}

/** `Leader.processSync`: a sync waits only for the earlier proposals. */
function answerSyncsAlone(member: Member): void {
  // biome-ignore lint/complexity/useLiteralKeys: the role is no public part of a member
  const requests = member['leader']?.requests;
  if (!requests) return;
  const handleRequest = requests.handleRequest.bind(requests);
  requests.handleRequest = (link, packet) => {
    if (opCodeOf(packet) !== OpCode.sync) return handleRequest(link, packet);
    // A leader asks nobody for a learner with which it is a quorum.
    const { view } = member;
    view.isQuorum = () => true;
    const refusal = handleRequest(link, packet);
    Reflect.deleteProperty(view, 'isQuorum');
    return refusal;
  };
}

/** `ZooKeeperServer.loadData`. Without it, a leader would keep the gap in its log. */
function writeSnapshot({ context }: Member): void {
  const { storage, database, state, disk, config, durableZxid } = context;
  const zxid = asZxid(state.lastProcessedZxid);
  if (zxid <= durableZxid) return;
  const path = `${storage.directories?.snapshots}/${snapshotFileName(zxid, 'none')}`;
  disk.replaceSmallFile(path, snapshotBytes(database, config.snapshot.serializeLastProcessedZxid));
  storage.log?.requestRoll();
}

/** Runs `action` before each call of a method. */
function precede<Name extends string>(
  object: Record<Name, (...args: never[]) => unknown>,
  name: Name,
  action: () => void,
): void {
  const method = object[name].bind(object);
  object[name] = (...args) => {
    action();
    return method(...args);
  };
}
