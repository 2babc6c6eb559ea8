import { type ConnectResponse, formatLong, OpCode, SpecialXid } from '@meerkat/protocol';
import { demand, ScriptedClient, type SimulatedPeerNetwork } from '@meerkat/world';
import type { EnsembleWorld } from '../ensemble/ensemble-world.ts';
import { ClusterConnection } from '../members/cluster-connection.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';

/**
 * A client that only pings, like the holder of a lock. Like Java's, it gives a connection up after
 * two thirds of its timeout. It checks the promises of `guarantees.md` by what it sees itself.
 */
export class LockHolder {
  readonly #world: EnsembleWorld;
  readonly #network: SimulatedPeerNetwork;
  readonly #timeoutMs: number;
  readonly #pingMs: number;
  readonly #elsewhere: (() => EnsembleMember | undefined) | null;
  #member: EnsembleMember;
  #client: ScriptedClient<ClusterConnection> | null = null;
  #session: ConnectResponse | null = null;
  #sentMs = 0;
  #heardMs = 0;
  /** When a member that ran has closed its connection; null if it has been connected since. */
  #closedMs: number | null = null;

  /** @param elsewhere returns a healthy member to move to; null if it can reach only its own */
  constructor(
    world: EnsembleWorld,
    network: SimulatedPeerNetwork,
    member: EnsembleMember,
    { timeoutMs, pingMs }: { readonly timeoutMs: number; readonly pingMs: number },
    elsewhere: (() => EnsembleMember | undefined) | null,
  ) {
    this.#world = world;
    this.#network = network;
    this.#member = member;
    this.#timeoutMs = timeoutMs;
    this.#pingMs = pingMs;
    this.#elsewhere = elsewhere;
  }

  step(): void {
    const [nowMs, client] = [this.#world.nowMs(), this.#client];
    if ((client?.take().length ?? 0) > 0) this.#heardMs = nowMs;
    if ((client?.session?.timeOut ?? 0) > 0) this.#session = client?.session ?? null;
    const isConnected = client?.isClosed === false && (client.session?.timeOut ?? 0) > 0;
    if (this.#world.history.hasEnded(this.#name)) return this.#onExpired(isConnected);
    if (isConnected) this.#closedMs = null;
    else if (client?.isClosed && client.session?.timeOut && this.#isHeard) this.#closedMs = nowMs;
    const patienceMs = ((isConnected ? 2 : 1) * this.#timeoutMs) / 3;
    if (client === null || client.isClosed || nowMs - this.#heardMs > patienceMs) this.#connect();
    else if (isConnected && nowMs - this.#sentMs >= this.#pingMs) {
      this.#sentMs = nowMs;
      client.send(OpCode.ping, undefined, SpecialXid.ping);
    }
    this.#world.deadlines.onHeard({ name: this.#name }, nowMs);
  }

  close(): void {
    this.#client?.disconnect();
    this.#client = null;
  }

  #onExpired(isConnected: boolean): void {
    const { id } = this.#member;
    const describe = (): string => `${this.#name} of ${this.#timeoutMs} ms, last at ${id}`;
    demand(
      !isConnected || !this.#isHeard,
      'a client is disconnected before its session expires',
      describe,
    );
    const leftMs = this.#world.nowMs() - (this.#closedMs ?? Number.NEGATIVE_INFINITY);
    demand(leftMs >= timeToMove * this.#timeoutMs, 'a client has the time to move', describe);
    demand(this.#elsewhere === null, 'a live client keeps its session', describe);
    this.close();
    this.#session = null;
    this.#closedMs = null;
  }

  /** Whether its member has run since its last answer. */
  get #isHeard(): boolean {
    return this.#member.isUp && !this.#member.wasPausedSince(this.#heardMs);
  }

  #connect(): void {
    if (this.#client !== null) this.#member = this.#elsewhere?.() ?? this.#member;
    this.close();
    const connect = (): ClusterConnection =>
      new ClusterConnection(this.#network, this.#member.host);
    this.#client = new ScriptedClient({ connect, settle: () => {}, advance: () => {} });
    this.#client.sendHandshake({ timeOut: this.#timeoutMs, session: this.#session });
    this.#sentMs = this.#world.nowMs();
    this.#heardMs = this.#sentMs;
  }

  get #name(): string {
    const session = this.#session;
    return session === null ? '' : formatLong(session.sessionIdHi, session.sessionIdLo);
  }
}

/** A third of the timeout, less the steps in which the member and this client check. */
const timeToMove = 0.27;
