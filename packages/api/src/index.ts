/**
 * The schemas of `/api/v1`. Each name is both a JSON schema and the type of its values. Import
 * types with `import type`: only programs that validate need to load the schemas.
 */
export * from './base/limits.ts';
export * from './schemas/changes.ts';
export * from './schemas/cluster.ts';
export * from './schemas/common.ts';
export * from './schemas/costs.ts';
export * from './schemas/history.ts';
export * from './schemas/jobs.ts';
export * from './schemas/locks.ts';
export * from './schemas/members.ts';
export * from './schemas/past.ts';
export * from './schemas/revisions.ts';
export * from './schemas/rules.ts';
export * from './schemas/sessions.ts';
export * from './schemas/sign-in.ts';
export * from './schemas/transfer.ts';
export * from './schemas/undo.ts';
export * from './schemas/writes.ts';
export * from './schemas/znodes.ts';
