import { type Clock, formatQuorumConfig, type Replica, type TimerListener } from '@meerkat/engine';
import type { WordContext } from '../../four-letter-words/word-context.ts';
import type { Log } from '../../logging/log.ts';
import type { MemberFacts } from '../../members/member-facts.ts';
import type { HttpPort } from '../base/admin-settings.ts';
import { adminLimits } from '../base/limits.ts';
import type { Sample } from '../base/sample.ts';
import { SharedSample } from '../base/shared-sample.ts';
import type { LastEvents } from './last-events.ts';
import { currentFigures, figureTotals } from './member-figures.ts';
import { RecentAverages, RecentRate } from './recent-averages.ts';
import { sampledNumbers, sampledSummaries } from './sampled-metrics.ts';
import { StallMonitor } from './stall-monitor.ts';

/** The parts of a server that are monitored. */
export interface MonitoredParts {
  readonly replica: Replica;
  readonly words: WordContext;
  readonly events: LastEvents;
  /** See `waitOf`. */
  readonly wait?: () => MemberFacts['wait'] | null;
  /** Its timers end with the server. */
  readonly clock: Clock;
  readonly log: Log;
}

/**
 * Copies the numbers of the server into shared memory once a second. That is all that scrapes and
 * charts cost the main thread, however many there are.
 */
export class Monitor implements TimerListener {
  readonly shared: SharedSample = new SharedSample();
  readonly stalls: StallMonitor;
  /** Set when the admin server listens. */
  adminPort: HttpPort | null = null;
  readonly #parts: MonitoredParts;
  readonly #averages = new RecentAverages();
  /** Members are not compared by it, so a few requests are enough. */
  readonly #latency = new RecentAverages(adminLimits.latencySeconds, 1);
  readonly #requests = new RecentRate();
  readonly #sources: (() => Sample['numbers'])[] = [];
  readonly #figureSources: (() => [string, number][])[] = [];

  /** Publishes a sample without numbers, which stays during the recovery. */
  constructor(parts: MonitoredParts) {
    this.#parts = parts;
    this.stalls = new StallMonitor(parts.clock, (durationMs) =>
      parts.events.add('stall', { durationMs }),
    );
    this.#publish({}, {});
  }

  /** Starts sampling, after the recovery. */
  start(): void {
    this.stalls.start();
    this.onTimer();
  }

  /** Adds further gauges and counters to each sample. */
  addNumbers(source: () => Sample['numbers']): void {
    this.#sources.push(source);
  }

  /** Adds further lines to `figures`. */
  addFigures(source: () => [string, number][]): void {
    this.#figureSources.push(source);
  }

  onTimer(): void {
    const { clock, replica, words } = this.#parts;
    clock.startTimer(adminLimits.sampleIntervalMs, this, 0);
    const nowMs = clock.monotonicMs();
    this.#averages.add(figureTotals(replica, this.stalls, nowMs));
    const latency = replica.intake.counters.latency();
    this.#latency.add([['meerkat_latency_ms', latency]]);
    this.#requests.add(latency.count, nowMs);
    const numbers = sampledNumbers(replica, words, this.stalls, nowMs);
    for (const source of this.#sources) Object.assign(numbers, source());
    this.#publish(numbers, sampledSummaries(replica, words.view, this.stalls));
  }

  /** The lines of `mntr` from which other members describe this one. */
  *figures(): Generator<[string, number]> {
    const { replica, clock } = this.#parts;
    if (this.adminPort !== null) {
      yield ['meerkat_admin_port', this.adminPort.port];
      yield ['meerkat_admin_https', Number(this.adminPort.tls !== null)];
    }
    yield ['meerkat_wall_clock_ms', Math.floor(clock.wallMs())];
    yield* this.#latency.values();
    if (this.#requests.value !== null) yield ['meerkat_requests_per_second', this.#requests.value];
    yield* this.#averages.values();
    yield* currentFigures(replica, clock.monotonicMs());
    for (const source of this.#figureSources) yield* source();
  }

  facts(): MemberFacts {
    const { replica, words, events } = this.#parts;
    const { member, config } = replica;
    const quorums = [member?.view.current, member?.view.lastSeen];
    const texts = quorums.flatMap((quorum) => (quorum ? formatQuorumConfig(quorum.config) : []));
    const { listener } = words.config;
    const wait = this.#parts.wait?.();
    return {
      ...(wait && { wait }),
      id: config.ensemble?.myId ?? 0,
      configurations: [...new Set(texts)],
      leaderId: events.leaderId,
      leaderlessSinceMs: member !== null && events.leaderId === null ? events.leaderLostMs : null,
      clientHost: listener.host,
      clientPort: words.portOf('client') ?? listener.port,
      secureClientPort: words.portOf('secureClient'),
      adminPort: this.adminPort?.port ?? null,
      tickTimeMs: config.tickTimeMs,
      events: events.list,
    };
  }

  #publish(numbers: Sample['numbers'], summaries: Sample['summaries']): void {
    const { clock, log } = this.#parts;
    const times = { timeMs: clock.wallMs(), monotonicMs: clock.monotonicMs() };
    if (this.shared.write({ ...times, numbers, summaries, facts: this.facts() })) return;
    log.warnRateLimited(
      'sample-size',
      'the metrics are not updated because they are too large: please report it',
    );
  }
}
