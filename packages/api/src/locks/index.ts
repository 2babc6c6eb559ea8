/** Recognises the locks of recipes and the leaders of applications. Does not load the schemas. */

export { apiLimits } from '../base/limits.ts';
export * from './applications.ts';
export * from './describe-lock.ts';
export * from './find-locks.ts';
export * from './held-since.ts';
export * from './lock-name.ts';
