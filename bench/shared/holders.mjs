// Clients that each hold a lock and otherwise only ping, and the contenders for their locks.
import { setTimeout as delay } from 'node:timers/promises';
import { open } from '@meerkat/client';
import { inTime, until } from '../../tests/support/until.ts';

/** @import { ClientEvent, Library } from './libraries.mjs' */

/**
 * With `taken`, a contender has found the lock free.
 * @typedef {{ type: ClientEvent | 'taken', atMs: number }} HolderEvent
 */

/** For each library, timeout and member. */
const holderCount = 3;
let lockCount = 0;

export class Holder {
  lockName = `lock-${++lockCount}`;
  /** Since it has the lock, with the time of day. @type {HolderEvent[]} */
  events = [];
  /** The member that has opened the session. */
  memberId = 0;
  /** Its place in the interval between two pings, from 0 to 1. */
  phase = 0;
  #client;

  /**
   * @param {string} library
   * @param {Library} openClient
   * @param {number} timeoutMs
   * @param {(holder: Holder) => void} onOpen
   */
  constructor(library, openClient, timeoutMs, onOpen) {
    this.library = library;
    this.timeoutMs = timeoutMs;
    this.#client = openClient(timeoutMs, (type, sessionId = 0n) => {
      // Curator and kazoo continue with a new session, which has no lock.
      if (this.has('expired') || this.has('gave-up')) return;
      if (this.memberId !== 0) this.record(type);
      else if (type === 'connected') {
        this.memberId = Number(sessionId >> 56n);
        onOpen(this);
      }
    });
  }

  /** @param {HolderEvent['type']} type */
  has(type) {
    return this.events.some((event) => event.type === type);
  }

  /** @param {HolderEvent['type']} type */
  record(type) {
    this.events.push({ type, atMs: Date.now() });
  }

  lock() {
    this.#client.lock(`/${this.lockName}`);
  }

  close() {
    this.#client.close();
  }
}

/**
 * Opens the same number of sessions on each member.
 * @param {string} name of the library
 * @param {Library} library
 * @param {number} timeoutMs
 * @param {number} memberCount
 */
export async function openHolders(name, library, timeoutMs, memberCount) {
  /** @type {Holder[]} */
  const holders = [];
  while (holders.length < holderCount * memberCount) {
    /** @type {Holder} */
    const holder = await inTime(
      `a client of ${name} connects`,
      new Promise((resolve) => new Holder(name, library, timeoutMs, resolve)),
    );
    // A client picks its member at random.
    const index = holders.filter(({ memberId }) => memberId === holder.memberId).length;
    holder.phase = (index + Math.random()) / holderCount;
    if (index < holderCount) holders.push(holder);
    else holder.close();
  }
  return holders;
}

/**
 * Lets each holder take its lock. Its pings count from this request, so the requests are spread
 * over the interval between two pings, a third of the timeout.
 * @param {Holder[]} holders
 */
export async function takeLocks(holders) {
  await Promise.all(
    holders.map(async (holder) => {
      await delay((holder.phase * holder.timeoutMs) / 3);
      holder.lock();
    }),
  );
  await until('each holder has its lock', () => holders.every((holder) => holder.has('locked')));
}

/**
 * Waits for all locks at one member. As in the lock recipes, a contender has
 * a lock as soon as a list of children lacks the holder's znode.
 * @param {Holder[]} holders
 * @param {string} server
 * @returns {() => void} closes the contender
 */
export function contend(holders, server, sessionTimeoutMs = 6000) {
  const zk = open(server, { sessionTimeoutMs, reconnectJitterMs: 0, retryDelayMs: 200 });
  /** @type {() => void} */
  let close = () => void zk.close();
  const takeFreeLocks = (/** @type {readonly string[]} */ names) => {
    for (const holder of holders) {
      if (!names.includes(holder.lockName) && !holder.has('taken')) holder.record('taken');
    }
  };
  // After a failure, the next connection repeats the request.
  const watch = () => void zk.getChildren('/', { watch }).then(takeFreeLocks, () => {});
  zk.onState(({ status }) => {
    if (status === 'connected') watch();
    if (status === 'expired') close = contend(holders, server, sessionTimeoutMs);
  });
  return () => close();
}
