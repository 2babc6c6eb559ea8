// Idle lock holders with ZooKeeper's Java client, and a contender at each member.
import { until } from '../../tests/support/until.ts';
import { isConnected, isLost, lossOf, twoHoldersMs } from '../failures/figures.mjs';
import { contend, openHolders } from '../shared/holders.mjs';
import { externalLibrary } from '../shared/libraries.mjs';

/** @import { Command } from '../../tests/support/running-program.ts' */

const timeoutsMs = [4000, 10_000];
/** The longest that a member grants, so that a contender stays with a slow member. */
const contenderTimeoutMs = 40_000;

export class Locks {
  #library;
  #servers;
  /** @type {import('../shared/holders.mjs').Holder[]} */
  #holders = [];
  /** @type {(() => void)[]} */
  #closeContenders = [];

  /**
   * @param {Command} command of JavaSessions
   * @param {string} connectString of the holders
   * @param {string[]} servers the addresses of the members without TLS
   */
  constructor(command, connectString, servers) {
    this.#library = externalLibrary(command, connectString);
    this.#servers = servers;
  }

  /** Gives each member the same number of holders, unless the present ones are undisturbed. */
  async renew() {
    if (this.#holders.length > 0 && this.#holders.every(({ events }) => events.length === 1))
      return;
    for (const close of this.#closeContenders.splice(0)) close();
    for (const holder of this.#holders.splice(0)) holder.close();
    const groups = timeoutsMs.map((ms) =>
      openHolders('Java', this.#library, ms, this.#servers.length),
    );
    const holders = (await Promise.all(groups)).flat();
    this.#holders = holders;
    for (const holder of holders) holder.lock();
    await until('each holder has its lock', () => holders.every((holder) => holder.has('locked')));
    this.#closeContenders = this.#servers.map((one) => contend(holders, one, contenderTimeoutMs));
  }

  /** Whether each holder either has its lock and is connected, or has lost it and is not. */
  get areDecided() {
    return this.#holders.every((holder) => isConnected(holder) !== (lossOf(holder) !== undefined));
  }

  /** @param {readonly number[]} faultyIds the members whose holders are no bystanders */
  figures(faultyIds) {
    const holders = this.#holders;
    const events = holders
      .filter(({ memberId }) => !faultyIds.includes(memberId))
      .flatMap((holder) => holder.events);
    return {
      lostTimeoutsMs: holders.filter(isLost).map(({ timeoutMs }) => timeoutMs),
      disconnects: events.filter(({ type }) => type === 'disconnected').length,
      twoHoldersMs: twoHoldersMs({ holders, endMs: Date.now() }),
    };
  }

  close() {
    for (const close of this.#closeContenders.splice(0)) close();
    this.#library.close();
  }
}
