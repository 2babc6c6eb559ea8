/** The report of a member about its refusals. `cluster-refusals.ts` sums up all members. */
import type { Clock, ReachedLimit, ReplicaEvents } from '@meerkat/engine';
import { serverLimits } from '../base/limits.ts';
import { type Log, type RefusalFields, withRefusalListener } from '../logging/log.ts';
import type { MemberReport } from './member-report.ts';

/** The refusals of one address or subtree for one reason, with the fields of `ClientRefusal`. */
export interface RefusalSeries extends Cause {
  readonly count: number;
  /** The times since its first and its last refusal. */
  readonly firstAgeMs: number;
  readonly lastAgeMs: number;
}

interface Cause {
  readonly reason: string;
  /** Null for a limit of the whole member. */
  readonly address: string | null;
  readonly max?: number;
  readonly requestBytes?: number;
  readonly code?: string;
  readonly path?: string;
}

interface Entry {
  cause: Cause;
  count: number;
  readonly firstMs: number;
  lastMs: number;
}

/**
 * Counts the clients, writes and watches that were refused for a limit, a rule or a
 * certificate. Connections that only speak another protocol, as in a port scan, are left out.
 */
export class RecentRefusals {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  /** By reason, and then by `subjectOf`. */
  readonly #entries = new Map<string, Map<string | null, Entry>>();

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock;
  }

  /** Returns a log for the client ports, whose refusals are counted. */
  observeLog(log: Log): Log {
    return withRefusalListener(log, (kind, fields) => {
      const cause = causeOf(kind, fields);
      if (cause !== null) this.#add(cause);
    });
  }

  /** Returns a listener that counts the refusals of a replica, and passes all events on. */
  observe(events: ReplicaEvents): ReplicaEvents {
    return {
      ...events,
      onClientRefused: (kind, connection, address, detail, limit) => {
        if (limit !== undefined) this.#addLimit(limit, address);
        else if (kind === 'watches-full') this.#add({ reason: 'watches', address });
        else if (kind === 'blocked') this.#add({ reason: kind, address });
        events.onClientRefused(kind, connection, address, detail, limit);
      },
      onWriteRefused: (reason, limit) => {
        if (limit !== undefined) this.#addLimit(limit, null);
        events.onWriteRefused(reason, limit);
      },
    };
  }

  /** Returns the report for `WordContext.notes`; nothing without a recent refusal. */
  notes(): [string, string][] {
    const nowMs = this.#clock.monotonicMs();
    const series = [...this.#entries.values()]
      .flatMap((entries) => [...entries.values()])
      .filter((entry) => isRecent(entry, nowMs))
      .map(({ cause, count, firstMs, lastMs }): RefusalSeries => {
        const [firstAgeMs, lastAgeMs] = [Math.round(nowMs - firstMs), Math.round(nowMs - lastMs)];
        return { ...cause, count, firstAgeMs, lastAgeMs };
      });
    return series.length === 0 ? [] : [[noteName, JSON.stringify(series)]];
  }

  #addLimit({ key, path, ...numbers }: ReachedLimit, address: string | null): void {
    const isShort = path !== undefined && path.length <= serverLimits.refusals.pathLengthMax;
    this.#add({ reason: key, address, ...numbers, ...(isShort && { path }) });
  }

  #add(cause: Cause): void {
    const nowMs = this.#clock.monotonicMs();
    const entries = this.#entries.get(cause.reason) ?? new Map<string | null, Entry>();
    this.#entries.set(cause.reason, entries);
    const known = entries.get(subjectOf(cause));
    if (known !== undefined && isRecent(known, nowMs)) {
      known.cause = cause;
      known.count += 1;
      known.lastMs = nowMs;
      return;
    }
    if (known === undefined && entries.size >= serverLimits.refusals.addressesMax) {
      // Many addresses that are refused once must not displace the one that keeps being refused.
      const weightOf = (entry: Entry): number => (isRecent(entry, nowMs) ? entry.count : 0);
      const least = entries.values().reduce((a, b) => (weightOf(b) < weightOf(a) ? b : a));
      entries.delete(subjectOf(least.cause));
    }
    entries.set(subjectOf(cause), { cause, count: 1, firstMs: nowMs, lastMs: nowMs });
  }
}

/** Returns none for a member that runs ZooKeeper. */
export function refusalsOf({ texts }: Pick<MemberReport, 'texts'>): RefusalSeries[] {
  return JSON.parse(texts?.get(noteName) ?? '[]') as RefusalSeries[];
}

function subjectOf({ path, address }: Cause): string | null {
  return path ?? address;
}

function isRecent({ lastMs }: Entry, nowMs: number): boolean {
  return nowMs - lastMs < serverLimits.refusals.keptMs;
}

/** Reads the arguments of `logRefusal`. A subject is the text of a stranger, and is left out. */
function causeOf(kind: string, fields: RefusalFields): Cause | null {
  const { address, subject } = fields;
  if (kind === 'max-client-cnxns')
    return { reason: 'maxClientCnxns', address, max: Number(fields.maxClientCnxns) };
  if (kind === 'max-cnxns')
    return { reason: 'maxCnxns', address: null, max: Number(fields.maxCnxns) };
  if (kind === 'descriptors')
    return { reason: 'descriptors', address: null, max: Number(fields.connections) };
  if (kind === 'blocked-certificate') return { reason: 'blocked', address };
  const hasCertificate = kind.startsWith('tls-') && typeof subject === 'string';
  return hasCertificate ? { reason: 'certificate', address, code: kind.slice(4) } : null;
}

const noteName = 'meerkat_refusals';
