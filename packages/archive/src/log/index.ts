// Reads the log files of a running server backwards, on Node, without blocking its thread.
export { type ChainSettings, type Link, LogChain } from './log-chain.ts';
export { type Block, readRange, recordReader } from './log-file-index.ts';
