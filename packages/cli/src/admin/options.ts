import type { RuleBody, RuleRemoval } from '@meerkat/api';

/** The exit statuses of the commands. They are those of Nagios plugins. */
export const ExitStatus = { ok: 0, no: 1, warning: 1, critical: 2, noAnswer: 3 } as const;

/** The columns by which sessions can be sorted. */
export const sessionOrders = [
  'requests',
  'latency',
  'ephemerals',
  'watches',
  'time',
  'bytes',
  'waits',
  'unread',
] as const;

/** The same with those that only addresses and users have. */
export const orders: readonly Order[] = ['load', ...sessionOrders, 'sessions', 'new-sessions'];
export type Order = (typeof sessionOrders)[number] | 'load' | 'sessions' | 'new-sessions';

/** The names for which costs are added up. */
export const costGroups = ['address', 'user', 'subtree'] as const;

/** Returns the order of sessions that comes nearest. */
export function sessionOrderOf(order: Order): (typeof sessionOrders)[number] {
  return sessionOrders.find((each) => each === order) ?? 'requests';
}

/** Returns the order of costs that comes nearest. */
export function costOrderOf(order: Order = 'load'): Exclude<Order, 'latency'> {
  return order === 'latency' ? 'waits' : order;
}

/** The options of all commands, as parsed by commander. */
export interface AdminOptions {
  readonly json?: true;
  readonly dryRun?: boolean;
  /** Seconds. */
  readonly timeout: number;
}

/** The options of `meerkat member step-down`. */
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
  readonly by?: (typeof costGroups)[number];
  readonly sort?: Order;
  readonly limit: number;
}

/** The options of `meerkat top`. */
export interface TopOptions extends AdminOptions {
  /** Seconds. */
  readonly interval: number;
  readonly sort: Order;
}

/** A request that changes the rules. */
export type RuleChange =
  | { readonly path: '/rules'; readonly body: RuleBody }
  | { readonly path: '/rules/remove'; readonly body: RuleRemoval };
