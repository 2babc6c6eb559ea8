export * from './adopt-snapshot.ts';
export * from './chain/chain.ts';
export * from './chain/chain-file.ts';
export * from './chain/find-chain.ts';
export * from './chain/verify.ts';
export * from './files/data-directories.ts';
export * from './files/epoch-files.ts';
export {
  compressionOf,
  type DataFile,
  listLogs,
  listSnapshots,
  logFileName,
  snapshotFileName,
  versionDirectory,
} from './files/file-names.ts';
export * from './files/history-files.ts';
export * from './files/history-id.ts';
export * from './files/loss-markers.ts';
export * from './files/restore-marker.ts';
export { readSideFile, requireKnownFormat } from './files/side-files.ts';
export { SmallFileWriter } from './files/small-file-writer.ts';
export * from './files/storage-error.ts';
export * from './log/log-file-reader.ts';
export { fileHeaderBytes, follows, recordHeadBytes, writeLogHeader } from './log/log-format.ts';
export * from './log/log-replay.ts';
export { classifyTail, findRecord } from './log/log-tail.ts';
export * from './log/transaction-log.ts';
export * from './purge.ts';
export * from './recover.ts';
export * from './salvage.ts';
export * from './set-aside.ts';
export type {
  SnapshotCursor,
  SnapshotDigest,
  SnapshotSource,
  SnapshotTarget,
} from './snapshot/snapshot-format.ts';
export * from './snapshot/snapshot-reader.ts';
export * from './snapshot/snapshot-writer.ts';
export * from './truncate-log.ts';
