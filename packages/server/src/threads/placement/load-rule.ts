import {
  type Move,
  type PlacementRule,
  type Plan,
  recallAll,
  type Sample,
  type SampledClient,
} from './placement-rule.ts';

/**
 * Uses I/O threads only during a peak of load, because they add two wake-ups to each request. The
 * conditions for the start of a peak are stricter than those for its continuation, so a steady load
 * does not move connections back and forth.
 */
export class LoadRule implements PlacementRule {
  readonly engineLoadMin: number = engineLoad.busy;
  /** Reads per second that would fill one thread, as of the start of the peak. Null without one. */
  #capacity: number | null = null;
  /** Number of consecutive samples that ask for the start of a peak, or for its end. */
  #streak = 0;

  intervalMs(): number {
    return sampleMs;
  }

  onLightLoad(): void {
    this.#capacity = null;
    this.#streak = 0;
  }

  decide<Client extends SampledClient>(sample: Sample<Client>): Plan<Client> {
    const demand = demandOf(sample);
    const capacity = this.#capacity;
    const asksForChange =
      capacity === null ? startsPeak(sample, demand) : endsPeak(sample, demand, capacity);
    this.#streak = asksForChange ? this.#streak + 1 : 0;
    if (this.#streak === samplesPerChange) {
      this.#streak = 0;
      this.#capacity = capacity === null ? demand.readsPerSecond / sample.engine.load : null;
    }
    if (this.#capacity === null) return recallAll(sample);
    if (this.#streak > 0) return { startsThread: false, moves: [] };
    return balance(sample, (this.#capacity * sample.durationMs) / 1000);
  }
}

const sampleMs = 500;
const samplesPerChange = 4;
const engineLoad = { target: 0.4, busy: 0.6 };
/** An I/O thread is filled towards `target` while below `busy`, and relieved above `saturated`. */
const threadLoad = { busy: 0.8, target: 0.875, saturated: 0.95 };
/** A few clients that wait for each reply lose more by the wake-ups than they gain. */
const busyClientsMin = { start: 8, continue: 4 };
/** Without a core of its own, an I/O thread only adds work. */
const usableCoresMin = { start: 1.75, continue: 1.5 };
/** With fewer reads, sockets are not the reason why the engine's thread is busy. */
const readsPerSecondMin = 2000;

interface Demand {
  readonly readsPerSecond: number;
  /** The effective number, (Σ reads)² / Σ reads²: about 1 for a busy client among idle ones. */
  readonly busyClients: number;
}

function demandOf({ engine, threads, durationMs }: Sample<SampledClient>): Demand {
  let reads = 0;
  let squares = 0;
  for (const { clients } of [engine, ...threads]) {
    for (const { readCount } of clients) {
      reads += readCount;
      squares += readCount ** 2;
    }
  }
  const busyClients = reads ** 2 / Math.max(squares, 1);
  return { readsPerSecond: (1000 * reads) / durationMs, busyClients };
}

function startsPeak({ engine, usableCores }: Sample<unknown>, demand: Demand): boolean {
  return (
    engine.load > engineLoad.busy &&
    demand.readsPerSecond >= readsPerSecondMin &&
    demand.busyClients >= busyClientsMin.start &&
    usableCores >= usableCoresMin.start
  );
}

function endsPeak({ usableCores }: Sample<unknown>, demand: Demand, capacity: number): boolean {
  return (
    demand.readsPerSecond < engineLoad.target * capacity ||
    demand.busyClients < busyClientsMin.continue ||
    usableCores < usableCoresMin.continue
  );
}

/**
 * Fills one thread after the other, because a busy thread passes more requests per wake-up.
 *
 * @param readsPerThread the reads of this sample that correspond to a load of 1
 */
function balance<Client extends SampledClient>(
  { engine, threads, usableCores, canStartThread }: Sample<Client>,
  readsPerThread: number,
): Plan<Client> {
  const free = threads.find(({ load }) => load < threadLoad.busy);
  const canGrow = canStartThread && usableCores >= threads.length + usableCoresMin.start;
  const hasRoom = free !== undefined || canGrow || engine.load < threadLoad.busy;
  const moves: Move<Client>[] = [];
  for (const { load, clients } of threads) {
    if (!hasRoom || load <= threadLoad.saturated || clients.length < 2) continue;
    for (const client of busiest(clients, (load - threadLoad.target) * readsPerThread))
      moves.push({ client, to: 'engine' });
  }
  const excess = engine.load - engineLoad.target;
  if (excess <= 0 || !engine.clients.some(isActive)) return { startsThread: false, moves };
  if (free === undefined) return { startsThread: canGrow, moves };
  const reads = Math.min(excess, threadLoad.target - free.load) * readsPerThread;
  const to = threads.indexOf(free);
  for (const client of busiest(engine.clients, reads)) moves.push({ client, to });
  return { startsThread: false, moves };
}

/** Returns the fewest clients that have a number of reads together, or all active ones. */
function busiest<Client extends SampledClient>(
  clients: readonly Client[],
  reads: number,
): Client[] {
  const chosen: Client[] = [];
  let missing = reads;
  for (const client of clients.filter(isActive).sort((a, b) => b.readCount - a.readCount)) {
    if (missing <= 0) break;
    chosen.push(client);
    missing -= client.readCount;
  }
  return chosen;
}

function isActive({ readCount }: SampledClient): boolean {
  return readCount > 0;
}
