export * from './base/dial.ts';
export * from './commands/bench/bench-options.ts';
export { Histogram } from './commands/bench/histogram.ts';
export * from './commands/bench/load.ts';
export { LoadConnection } from './commands/bench/load-connection.ts';
export { Recorder } from './commands/bench/recorder.ts';
export { MixSource, type RequestSource, SequenceSource } from './commands/bench/request-source.ts';
export * from './commands/bench/request-template.ts';
export { dialOf } from './lookup/target.ts';
