import type { SessionClient } from '@meerkat/engine';

/** Records the events that are no writes. */
export interface Auditor {
  /** Does nothing unless `audit.events` has this kind. */
  record(kind: Exclude<AuditEventKind, 'writes'>, event: AuditEvent): void;
}

/** An event that is no write. */
export interface AuditEvent {
  readonly operation: string;
  readonly result: 'success' | 'failure' | 'invoked';
  /** A client, or the address of one that the engine does not know. Default: the server itself. */
  readonly client?: SessionClient | string;
  /** Whether its rate is limited like that of refusals, whatever its kind. Default: false. */
  readonly isLimited?: boolean;
  /** Further fields, without secrets. */
  readonly details?: Readonly<Record<string, string | number>>;
}

/** The values of `audit.events`. The start and stop of the server are always recorded. */
export const auditEventKinds = [
  'writes',
  'sign-ins',
  'failed-sign-ins',
  'refused-connections',
  'admin',
  'reloads',
] as const;

/** One of the values of `audit.events`. */
export type AuditEventKind = (typeof auditEventKinds)[number];
