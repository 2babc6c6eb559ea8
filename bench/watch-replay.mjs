// Measures the replay of missed events to many recursive watches after a change of the leader.
import { performance } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import { connect } from '@meerkat/client';
import { RawSession } from './raw-session.mjs';
import { withEnsemble } from './servers.mjs';
import { readUntil } from './steady-reads.mjs';
import { fixed, printTable, targetResult, whole } from './table.mjs';

/** @import { Ensemble } from '../tests/dist/harness/ensemble.js' */

const missedCount = 10_000;
const doneMsMax = 2000;
const turnMsMax = 10;
const timeoutMs = 600_000;

/** @param {import('./run.mjs').BenchSettings} settings */
export async function watchReplay({ data, watchers }) {
  const configOf = () => ({ maxSessionTimeout: timeoutMs, electionHoldMs: 0 });
  const rows = [];
  for (const subtrees of [1000, 10]) {
    const { events, doneMs, readMs } = await withEnsemble(data, { configOf }, (ensemble) =>
      measureReplay(ensemble, watchers, subtrees),
    );
    rows.push([
      whole(subtrees),
      whole(events),
      whole(doneMs),
      targetResult(doneMs < doneMsMax),
      fixed(readMs, 1),
      targetResult(readMs < turnMsMax),
    ]);
  }
  printTable(
    `${whole(watchers)} recursive watches on one member have missed ${whole(missedCount)} transactions`,
    [
      'subtrees',
      'events',
      'done, ms',
      `under ${doneMsMax}`,
      'slowest read, ms',
      `under ${turnMsMax}`,
    ],
    rows,
  );
}

/**
 * @param {Ensemble} ensemble
 * @param {number} watchers
 * @param {number} subtrees number of subtrees that watches and changes are spread over
 */
async function measureReplay(ensemble, watchers, subtrees) {
  const pathOf = (/** @type {number} */ index) => `/service-${index % subtrees}`;
  const leader = await ensemble.leader();
  const member = await ensemble.follower();
  const writer = await connect(member.connectString, { sessionTimeoutMs: timeoutMs });
  await Promise.all(Array.from({ length: subtrees }, (_, index) => writer.create(pathOf(index))));
  const sessions = Array.from({ length: watchers }, () => new RawSession(member.port, timeoutMs));
  const reader = new RawSession(member.port, timeoutMs);
  let events = 0;
  try {
    for (const session of sessions) {
      await session.connect();
      await session.watch('/');
      session.cut();
      session.onEvent = () => events++;
    }
    await Promise.all(
      Array.from({ length: missedCount }, (_, i) => writer.create(`${pathOf(i)}/instance-${i}`)),
    );
    await reader.connect();
    leader.signal('SIGKILL');
    await reader.reconnectWhenClosed();
    for (const session of sessions) await session.connect();
    const startMs = performance.now();
    const done = Promise.all(
      // Within 100 ms, so that the reads do not wait for this process.
      sessions.map((session, i) => delay(i % 100).then(() => session.rearmRecursive(pathOf(i)))),
    );
    const readMs = (await readUntil([reader], done)).maxUs / 1000;
    if (events !== (watchers * missedCount) / subtrees)
      throw new Error(`Cannot measure: only ${events} events have arrived`);
    return { events, doneMs: performance.now() - startMs, readMs };
  } finally {
    for (const session of [...sessions, reader]) session.cut();
    await writer.close();
  }
}
