/** Recognises the locks of Curator, kazoo and Meerkat in a tree. Does not load the schemas. */

export { apiLimits } from '../base/limits.ts';
export * from './describe-lock.ts';
export * from './find-locks.ts';
export * from './held-since.ts';
export * from './lock-name.ts';
