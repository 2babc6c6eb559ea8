// The main thread imports this file, so it must not lead to fastify or typebox.
export type * from './base/admin-settings.ts';
export { ApiError } from './base/api-error.ts';
export { adminLimits } from './base/limits.ts';
export { median } from './base/median.ts';
export type * from './base/query-types.ts';
export type * from './base/sample.ts';
export { type HealthState, SharedHealth } from './base/shared-health.ts';
export { SharedSample } from './base/shared-sample.ts';
export type { Visitor } from './base/visitor.ts';
export type { ToAdmin, ToMain } from './channel/messages.ts';
export { QueryRunner } from './channel/query-runner.ts';
export type * from './queries/change-queries.ts';
export type * from './queries/cluster-queries.ts';
export type * from './queries/connection-queries.ts';
export type * from './queries/identity-queries.ts';
export type * from './queries/queries.ts';
export type * from './queries/server-queries.ts';
export type * from './queries/znode-queries.ts';
