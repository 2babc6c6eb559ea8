// The record of a trial, and the figures that follow from it.

/** @import { HolderEvent } from '../shared/holders.mjs' */

/**
 * @typedef {object} HolderRecord
 * @property {string} library
 * @property {number} timeoutMs
 * @property {'leader' | 'follower' | 'faulty follower'} role of its member before the fault
 * @property {HolderEvent[]} events
 */

/**
 * All times count from the beginning of the fault.
 * @typedef {object} Trial
 * @property {string} beganAt the time of day of the fault, as in the logs
 * @property {number} leaderId before the fault
 * @property {number} endMs
 * @property {number | null} withoutWritesMs the longest such time; null if it has not ended
 * @property {number} elections the growth of the epoch
 * @property {number} stallMs the longest delay that the machine has caused
 * @property {HolderRecord[]} holders
 */

/**
 * Whether the client believes that it holds its lock.
 * @param {{ events: HolderEvent[] }} holder
 */
export function isConnected({ events }) {
  const type = events.findLast((event) => event.type !== 'taken')?.type;
  return type === 'locked' || type === 'connected';
}

/**
 * Returns the first event that shows the end of the session.
 * @param {{ events: HolderEvent[] }} holder
 */
export function lossOf({ events }) {
  return events.find(({ type }) => ['expired', 'gave-up', 'taken'].includes(type));
}

/**
 * A client that has found no member by the end of the trial has not kept its session either.
 * @param {{ events: HolderEvent[] }} holder
 */
export function isLost(holder) {
  return lossOf(holder) !== undefined || !isConnected(holder);
}

/** @typedef {ReturnType<typeof figuresOf>} Figures */

/**
 * The figures of sessions are NaN for a system without them.
 * @param {Trial} trial
 */
export function figuresOf(trial) {
  const { holders, withoutWritesMs, elections } = trial;
  const ofSessions = (/** @type {number} */ value) => (holders.length > 0 ? value : Number.NaN);
  const events = holders.flatMap((holder) => holder.events);
  return {
    lost: ofSessions(holders.filter(isLost).length),
    disconnects: ofSessions(events.filter(({ type }) => type === 'disconnected').length),
    withoutWritesSeconds: (withoutWritesMs ?? Number.POSITIVE_INFINITY) / 1000,
    twoHoldersSeconds: ofSessions(twoHoldersMs(trial) / 1000),
    elections,
  };
}

/**
 * Returns the time in which at least one holder was connected after its lock had been taken.
 * @param {{ holders: { events: HolderEvent[] }[], endMs: number }} trial
 */
export function twoHoldersMs({ holders, endMs }) {
  const spans = holders.flatMap(({ events }) =>
    events.flatMap(({ atMs }, index) => {
      const past = { events: events.slice(0, index + 1) };
      const toMs = events[index + 1]?.atMs ?? endMs;
      return lossOf(past) && isConnected(past) ? [{ fromMs: atMs, toMs }] : [];
    }),
  );
  let sumMs = 0;
  let countedUntilMs = 0;
  for (const { fromMs, toMs } of spans.sort((a, b) => a.fromMs - b.fromMs)) {
    sumMs += Math.max(0, toMs - Math.max(fromMs, countedUntilMs));
    countedUntilMs = Math.max(countedUntilMs, toMs);
  }
  return sumMs;
}
