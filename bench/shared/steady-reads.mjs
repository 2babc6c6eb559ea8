// Measures the latency of reads at a fixed rate.
import { performance } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import { Histogram } from '@meerkat/cli';

/**
 * Sends a read every millisecond without waiting for replies, so that a stall counts in full.
 * @param {import('./raw-session.mjs').RawSession[]} sessions
 * @param {Promise<unknown>} end
 */
export async function readUntil(sessions, end) {
  const latencies = new Histogram();
  /** @type {Promise<void>[]} */
  const reads = [];
  const read = async () => {
    const sentMs = performance.now();
    await sessions[reads.length % sessions.length]?.watch('/');
    latencies.record(1000 * (performance.now() - sentMs));
  };
  const timer = setInterval(() => reads.push(read()), 1);
  await end.finally(() => clearInterval(timer));
  const answered = await Promise.race([Promise.all(reads), delay(10_000, null, { ref: false })]);
  if (answered === null) throw new Error('Cannot measure: a client has lost its connection');
  if (reads.length === 0) throw new Error('Cannot measure: the period ended before the first read');
  return latencies;
}
