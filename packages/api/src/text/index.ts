/** Sentences for the data of the API, in English and Chinese. Does not load the schemas. */

export * from './backup.ts';
export * from './certificates.ts';
export * from './clients.ts';
export * from './cluster.ts';
export * from './findings.ts';
export type { Language } from './language.ts';
export { neededCores } from './load.ts';
export * from './locks.ts';
export * from './members.ts';
export * from './quantities.ts';
export * from './readable-data.ts';
export * from './sessions.ts';
export * from './wording.ts';
