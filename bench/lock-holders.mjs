// Clients that each hold a lock, wait for those of the others, and otherwise only ping.
import { connect, open } from '@meerkat/client';
import { until } from '../tests/dist/harness/until.js';

/** @import { ConnectionState, ZooKeeper } from '@meerkat/client' */

/**
 * @typedef {object} Harm
 * @property {number} disconnections
 * @property {number} sessionsLost that a server has reported as expired
 * @property {number} twoHoldersMs in which two clients believed that they held one lock
 */

/** @typedef {{ zk: ZooKeeper, locks: Set<string> }} Holder */

const holdersPerMember = 3;
const folder = '/locks';

export class LockHolders {
  /** The changes of all clients, with the time of day as in the members' logs. */
  log = '';
  #connectString;
  #sessionTimeoutMs;
  /** Each has the lock that is named by its index. @type {Holder[]} */
  #holders = [];
  /** @type {Harm} */
  #harm = { disconnections: 0, sessionsLost: 0, twoHoldersMs: 0 };
  #hasTwoHolders = false;
  #countedMs = 0;

  /**
   * @param {string} connectString all members
   * @param {number} sessionTimeoutMs
   */
  constructor(connectString, sessionTimeoutMs) {
    this.#connectString = connectString;
    this.#sessionTimeoutMs = sessionTimeoutMs;
  }

  /** Connects the same number of clients to each member. They may move later. */
  async start() {
    const servers = this.#connectString
      .split(',')
      .flatMap((server) => Array.from({ length: holdersPerMember }, () => server));
    const clients = await Promise.all(servers.map((server) => this.#connectTo(server)));
    await clients[0]?.create(folder);
    for (const [index, zk] of clients.entries()) {
      await zk.create(`${folder}/${index}`, '', { mode: 'ephemeral' });
      this.#holders.push({ zk, locks: new Set([`${index}`]) });
    }
    for (const holder of this.#holders) this.#observe(holder);
  }

  /** @returns {Harm} */
  get harm() {
    this.#count();
    return { ...this.#harm };
  }

  /** Whether each client is connected or knows that it has expired, and no lock has two holders. */
  get isSettled() {
    const isKnown = (/** @type {Holder} */ { zk }) =>
      ['connected', 'expired'].includes(zk.state.status);
    return !this.#hasTwoHolders && this.#holders.every(isKnown);
  }

  async close() {
    await Promise.all(this.#holders.map(({ zk }) => zk.close({ keepSession: true })));
  }

  /** A client picks its member at random. @param {string} server */
  #connectTo(server) {
    return until(`a client connects to ${server}`, async () => {
      const zk = await connect(this.#connectString, { sessionTimeoutMs: this.#sessionTimeoutMs });
      if (zk.state.status === 'connected' && zk.state.server === server) return zk;
      await zk.close();
      return false;
    });
  }

  /** @param {Holder} holder */
  #observe(holder) {
    const contend = () => void this.#takeFreeLocks(holder, contend).catch(() => {});
    holder.zk.onState((state) => {
      this.#onState(holder, state);
      if (state.status === 'connected') contend();
    });
    this.#onState(holder, holder.zk.state);
    contend();
  }

  /**
   * @param {Holder} holder
   * @param {ConnectionState} state
   */
  #onState(holder, state) {
    this.#record(holder, `is ${state.status} ${detailOf(state)}`);
    if (state.status === 'disconnected') this.#harm.disconnections++;
    if (state.status !== 'expired') return;
    const { session } = holder.zk;
    if (state.by === 'server' || session === null) {
      this.#harm.sessionsLost++;
      return;
    }
    // The library gives up after a while, but only a server knows whether the session has ended.
    holder.zk = open(this.#connectString, { sessionTimeoutMs: this.#sessionTimeoutMs, session });
    this.#observe(holder);
  }

  /**
   * @param {Holder} holder
   * @param {() => void} watch
   */
  async #takeFreeLocks(holder, watch) {
    const { zk } = holder;
    if (zk.state.status !== 'connected') return;
    const taken = await zk.getChildren(folder, { watch });
    const free = this.#holders.map((_, index) => `${index}`).filter((n) => !taken.includes(n));
    await Promise.all(
      free.map(async (lock) => {
        await zk.create(`${folder}/${lock}`, '', { mode: 'ephemeral' });
        holder.locks.add(lock);
        this.#record(holder, `has lock ${lock}`);
      }),
    );
  }

  /**
   * @param {Holder} holder
   * @param {string} change
   */
  #record(holder, change) {
    this.log += `${new Date().toISOString()} client ${this.#holders.indexOf(holder)} ${change}\n`;
    this.#count();
  }

  /** A client believes that it holds its locks whenever it is connected. */
  #count() {
    const nowMs = performance.now();
    if (this.#hasTwoHolders) this.#harm.twoHoldersMs += nowMs - this.#countedMs;
    this.#countedMs = nowMs;
    const held = this.#holders.flatMap(({ zk, locks }) =>
      zk.state.status === 'connected' ? [...locks] : [],
    );
    this.#hasTwoHolders = new Set(held).size < held.length;
  }
}

/** @param {ConnectionState} state */
function detailOf(state) {
  if (state.status === 'connected')
    return `to ${state.server} as 0x${state.sessionId.toString(16)}`;
  if (state.status === 'disconnected') return `because ${state.cause.message}`;
  return state.status === 'expired' ? `by the ${state.by}` : '';
}
