/**
 * Export and import of subtrees, for the HTTP API and the shell. Does not load the schemas.
 */
export { decodeData, encodeData } from './data-encoding.ts';
export * from './export-format.ts';
export * from './export-tree.ts';
export * from './import-tree.ts';
export * from './tree-access.ts';
export * from './walk-levels.ts';
export { writeBatches } from './write-batches.ts';
