/** The walk behind `ZooKeeper.walk`, for Meerkat's own tools. It is not published. */

export { walkLimits } from './base/limits.ts';
export * from './znodes/walk.ts';
export * from './znodes/walk-source.ts';
