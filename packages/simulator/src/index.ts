export { Workload } from './clients/workload.ts';
export * as keeperOperations from './model/keeper-operations.ts';
export type { ModelRead } from './model/model-reads.ts';
export type { ModelWrite } from './model/model-tree.ts';
export * as operations from './model/operations.ts';
export type { RecordedEntry } from './recorded/recorded-entry.ts';
export {
  RecordedHistory,
  type RecordedHistoryOptions,
  type RecordedReport,
} from './recorded/recorded-history.ts';
