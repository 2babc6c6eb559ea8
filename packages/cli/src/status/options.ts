import type { ConnectionOptions } from '../connection/connection-options.ts';

/** The exit statuses of the commands. They are those of Nagios plugins. */
export const ExitStatus = { ok: 0, no: 1, warning: 1, critical: 2, noAnswer: 3 } as const;

/** The columns by which sessions can be sorted. */
export const sessionOrders = ['requests', 'latency', 'ephemerals', 'watches'] as const;
export type SessionOrder = (typeof sessionOrders)[number];

/** The options of all commands, as parsed by commander. */
export interface AdminOptions extends ConnectionOptions {
  readonly json?: true;
  /** Seconds. */
  readonly timeout: number;
}

/** The options of `meerkat status`. */
export interface StatusOptions extends AdminOptions {
  readonly canStop?: string | true;
}

/** The options of `meerkat step-down`. */
export interface StepDownOptions extends AdminOptions {
  readonly to?: string;
}

/** The options of `meerkat locks`. */
export interface LocksOptions extends AdminOptions {
  readonly waiting?: true;
  readonly limit: number;
}

/** The options of `meerkat sessions`. */
export interface SessionsOptions extends AdminOptions {
  readonly ended?: true;
  readonly address?: string;
  readonly user?: string;
  readonly path?: string;
  readonly sort?: SessionOrder;
  readonly limit: number;
  readonly close?: true;
}

/** The options of `meerkat top`. */
export interface TopOptions extends AdminOptions {
  /** Seconds. */
  readonly interval: number;
  readonly sort: SessionOrder;
}
