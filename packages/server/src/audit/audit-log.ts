import type { AuditSink, Clock } from '@meerkat/engine';
import { formatLong, type Id } from '@meerkat/protocol';
import { serverLimits } from '../base/limits.ts';
import type { AuditConfig } from '../configuration/settings/audit-config.ts';
import {
  type AuditEvent,
  type AuditEventKind,
  type Auditor,
  auditEventKinds,
} from '../logging/auditor.ts';
import type { Log } from '../logging/log.ts';
import { AuditQueue, type RecordOutput } from './audit-queue.ts';
import { eventLine, type LineFormat, lineFormats } from './line-format.ts';

/** The services that an audit log uses. */
export interface AuditHost {
  readonly output: RecordOutput;
  readonly clock: Clock;
  readonly log: Log;
  /** The account that runs the server. */
  readonly serverUser: string;
}

/** The audit log of a running server, from `serverStart` to `serverStop`. */
export class AuditLog implements Auditor {
  /** Receives the writes of the replica; undefined if `audit.events` leaves them out. */
  readonly writes: AuditSink | undefined;
  readonly #host: AuditHost;
  readonly #format: LineFormat;
  readonly #kinds: readonly AuditEventKind[];
  readonly #queue: AuditQueue;
  /** The number of events of each kind in the current second. */
  readonly #counts = new Map<AuditEventKind, number>();
  #second = 0;
  #isOpen = false;
  #publicId = (id: Id): Id => id;
  #closed: Promise<void> | null = null;

  constructor(config: AuditConfig, host: AuditHost) {
    this.#host = host;
    this.#format = lineFormats[config.format];
    this.#kinds = config.events ?? (config.format === 'json' ? auditEventKinds : ['writes']);
    this.#queue = new AuditQueue({
      ...host,
      overflow: config.overflow,
      lossLine: (count) =>
        this.#line({ operation: 'eventsDropped', result: 'failure', details: { count } }),
    });
    this.writes = this.#kinds.includes('writes') ? this.#queue : undefined;
  }

  /** Returns names and values for `mntr`. */
  metrics(): readonly (readonly [string, number])[] {
    return [['meerkat_audit_dropped_events', this.#queue.droppedCount]];
  }

  /**
   * Opens the file. The server has to hold the lock of its data directory.
   *
   * @param publicId removes the secrets from an identity
   * @throws ConfigurationError
   */
  async open(publicId: (id: Id) => Id): Promise<void> {
    this.#publicId = publicId;
    await this.#host.output.open();
    this.#isOpen = true;
  }

  /** Records whether the server has started. */
  recordStart(result: 'success' | 'failure'): void {
    if (this.#isOpen) this.#queue.addLine(this.#line({ operation: 'serverStart', result }));
  }

  record(kind: Exclude<AuditEventKind, 'writes'>, event: AuditEvent): void {
    if (!this.#isOpen || !this.#kinds.includes(kind)) return;
    const isLimited = event.isLimited === true || unadmittedKinds.includes(kind);
    if (isLimited && !this.#hasRoomFor(kind)) this.#queue.drop(1);
    else this.#queue.addLine(this.#line(event));
  }

  /** Records the stop of the server, and writes all events. Idempotent; never rejects. */
  close(): Promise<void> {
    this.#isOpen = false;
    this.#closed ??= this.#queue.close(this.#line({ operation: 'serverStop', result: 'invoked' }));
    return this.#closed;
  }

  #hasRoomFor(kind: AuditEventKind): boolean {
    const second = Math.floor(this.#host.clock.monotonicMs() / 1000);
    if (second !== this.#second) this.#counts.clear();
    this.#second = second;
    const count = (this.#counts.get(kind) ?? 0) + 1;
    this.#counts.set(kind, count);
    return count <= serverLimits.auditRefusalsPerSecond && !this.#queue.isFull;
  }

  #line({ operation, result, client, details = {} }: AuditEvent): string {
    const session = typeof client === 'object' ? client.session : null;
    const ids = typeof client === 'string' ? [{ scheme: 'ip', id: client }] : client?.authIds;
    const origin = {
      session: session === null ? null : formatLong(session.idHi, session.idLo),
      user: ids?.map(this.#publicId) ?? this.#host.serverUser,
    };
    const fields = { ...details, result };
    return eventLine(this.#format, this.#host.clock.wallMs(), origin, operation, fields);
  }
}

/**
 * Events that a client can cause without being admitted. Their rate is limited, so that it cannot
 * quickly rotate the log away, or make the server pause.
 */
const unadmittedKinds: readonly AuditEventKind[] = [
  'failed-sign-ins',
  'refused-connections',
  'admin',
];
