export { nodeGzip } from './base/node-gzip.ts';
export { Workload } from './clients/workload.ts';
export { type ElectionReport, ElectionSimulation } from './election/election-simulation.ts';
export type { ModelRead } from './model/model-reads.ts';
export type { ModelWrite } from './model/model-tree.ts';
export * as operations from './model/operations.ts';
export type { RecordedEntry } from './recorded/recorded-entry.ts';
export {
  RecordedHistory,
  type RecordedHistoryOptions,
  type RecordedReport,
} from './recorded/recorded-history.ts';
export {
  InProcessServer,
  type InProcessServerOptions,
  type ServerNotice,
} from './standalone/in-process-server.ts';
export {
  type HandshakeOptions,
  type Received,
  type Reply,
  ScriptedClient,
} from './standalone/scripted-client.ts';
export { type DiskRule, type DiskUnderTest, diskContract } from './world/disk-contract.ts';
export type { PeerFabricOptions } from './world/fabric-options.ts';
export { ManualClock } from './world/manual-clock.ts';
export { ProcessClock } from './world/process-clock.ts';
export { SeededRandom } from './world/seeded-random.ts';
export {
  type DiskOperation,
  SimulatedDisk,
  type SimulatedDiskOptions,
} from './world/simulated-disk.ts';
export {
  type NetworkEvents,
  SimulatedConnection,
  SimulatedNetwork,
  type SimulatedNetworkOptions,
} from './world/simulated-network.ts';
export {
  PeerFabric,
  SimulatedPeerNetwork,
} from './world/simulated-peer-network.ts';
export { Violation } from './world/violation.ts';
