import {
  ErrorCode,
  formatLong,
  formatZxid,
  linearizableSync,
  OpCode,
  openAclUnsafe,
} from '@meerkat/protocol';
import {
  demand,
  ScriptedClient,
  type SeededRandom,
  type SimulatedPeerNetwork,
} from '@meerkat/world';
import type { EnsembleWorld } from '../ensemble/ensemble-world.ts';
import { ClusterConnection } from '../members/cluster-connection.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { create, exists } from '../model/operations.ts';
import { packetBytesMax } from './permanent-faults.ts';

/**
 * Writes through one member, and connects again at once, so that the time without writes is that of
 * the ensemble and not that of a client's pauses. A linearizable read comes before some writes, or
 * before each if the member has the key. Where it has Keeper's writes, some are those.
 */
export class Writer {
  /** When a write was last acknowledged, and when one that is larger than a packet. */
  readonly succeededMs: { any: number; large: number } = { any: 0, large: 0 };
  /** When its last request was answered. Each of them needs the leader and a quorum. */
  answeredMs = 0;
  readonly member: EnsembleMember;
  readonly #world: EnsembleWorld;
  readonly #connect: () => ClusterConnection;
  readonly #random: SeededRandom;
  readonly #pauseMsMax: number;
  #client: ScriptedClient<ClusterConnection> | null = null;
  readonly #bursts: ScriptedClient<ClusterConnection>[] = [];
  #pending: 'session' | 'sync' | 'read' | 'small' | 'large' | null = null;
  #nextMs = 0;
  #writeCount = 0;
  /** The last zxid that any writer had been told of when the read was sent. */
  #seenZxid = 0;

  /** @param pauseMsMax the longest pause between a reply and the next write */
  constructor(
    world: EnsembleWorld,
    network: SimulatedPeerNetwork,
    member: EnsembleMember,
    random: SeededRandom,
    pauseMsMax = 1500,
  ) {
    this.#pauseMsMax = pauseMsMax;
    this.member = member;
    this.#world = world;
    this.#connect = () => new ClusterConnection(network, member.host);
    this.#random = random;
  }

  /** Takes a reply, or sends the next request. */
  step(): void {
    const nowMs = this.#world.nowMs();
    const client = this.#client;
    for (const received of client?.take() ?? []) {
      this.#world.deadlines.onHeard({ name: this.#session }, nowMs);
      this.answeredMs = nowMs;
      const pending = this.#pending;
      this.#pending = null;
      if (received.kind !== 'reply') continue;
      const { zxid, err } = received.reply;
      if (pending === 'sync') this.#pending = 'read';
      else if (pending === 'read') {
        demand(zxid >= this.#seenZxid, 'a linearizable read sees every earlier write', () => {
          return `${this.member.id} answers at ${formatZxid(zxid)}, after ${formatZxid(this.#seenZxid)}`;
        });
        this.#write();
      } else if (err === ErrorCode.ok) this.#onWritten(zxid, pending === 'large');
    }
    if (client === null || client.isClosed) return this.#open();
    if (this.#pending !== null || nowMs < this.#nextMs) return;
    const hasKey = this.#world.settings.linearizableReads === true;
    if (!hasKey && this.#random.percent(85)) return this.#write();
    this.#pending = hasKey ? 'read' : 'sync';
    this.#seenZxid = this.#world.acknowledgedZxid;
    // As Meerkat's client asks for it.
    if (!hasKey) client.send(OpCode.sync, (writer) => writer.writeString(linearizableSync.request));
    client.send(...exists('/'));
  }

  #write(): void {
    if (this.#client === null || this.#client.isClosed) return;
    this.#pending = ++this.#writeCount % writesPerLargeWrite === 0 ? 'large' : 'small';
    this.#create(this.#client, 'x'.repeat(this.#pending === 'large' ? 3 * packetBytesMax : 1));
  }

  #onWritten(zxid: number, isLarge: boolean): void {
    const world = this.#world;
    world.acknowledgedZxid = Math.max(world.acknowledgedZxid, zxid);
    this.succeededMs.any = world.nowMs();
    if (isLarge) this.succeededMs.large = world.nowMs();
    this.#nextMs = world.nowMs() + this.#random.below(this.#pauseMsMax);
  }

  /** Sends many writes at once. Their answers do not count: it goes on with a new session. */
  burst(count: number, bytes: number): void {
    const client = this.#client;
    if (client === null || client.isClosed || client.session === null) return;
    for (let i = 0; i < count; i++) this.#create(client, 'x'.repeat(bytes));
    this.#client = null;
    this.#bursts.push(client);
  }

  close(): void {
    for (const client of this.#bursts) client.disconnect();
    this.#client?.disconnect();
  }

  #create(client: ScriptedClient<ClusterConnection>, data: string): void {
    const session = this.#session;
    const isKeepers = this.#world.settings.keeperExtensions === true && this.#random.percent(50);
    const type = isKeepers ? OpCode.createIfNotExists : OpCode.create;
    const path = isKeepers ? `/k${session}-${this.#world.nowMs()}` : '/w';
    const fields = {
      path,
      data,
      acl: openAclUnsafe,
      flags: isKeepers ? ephemeral : ephemeralSequential,
    };
    const xid = client.send(...create(path, { ...fields, type }));
    this.#world.deadlines.onHeard({ name: session }, this.#world.nowMs());
    this.#world.history.noteSent(session, xid, {
      write: isKeepers
        ? { kind: 'createIfNotExists', ...fields }
        : { kind: 'create', type, ...fields },
      caller: { session, digestId: '' },
      sentMs: this.#world.nowMs(),
      isGreedy: false,
      isBehindFollower: false,
      mayHaveMoved: () => false,
    });
  }

  get #session(): string {
    const session = this.#client?.session ?? null;
    return session === null ? '' : formatLong(session.sessionIdHi, session.sessionIdLo);
  }

  #open(): void {
    const server = { connect: this.#connect, settle: () => {}, advance: () => {} };
    this.#client = new ScriptedClient(server);
    this.#client.sendHandshake({ timeOut: 30_000 });
    this.#pending = 'session';
  }
}

const writesPerLargeWrite = 4;
/** A session, and a linearizable read before each write. */
export const requestsPerLargeWrite: number = 1 + 2 * writesPerLargeWrite;
const ephemeral = 1;
const ephemeralSequential = 3;
