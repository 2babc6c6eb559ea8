// These parts also run in a browser, so this file must not lead to a module of Node.
export { byteLength, isSameBytes, textOf } from './base/bytes.ts';
export { isDeepEqual } from './base/deep-equal.ts';
export { onUnhandledRejection, settlePromises } from './base/event-loop.ts';
export { simulatedSigner } from './base/password-signer.ts';
export { digestIdOf, sha1 } from './base/sha1.ts';
export { ByteArena } from './ports/byte-arena.ts';
export type { Obstacles, PeerFabricOptions } from './ports/fabric-options.ts';
export { LoopClock, type LoopOptions } from './ports/loop-clock.ts';
export { ManualClock } from './ports/manual-clock.ts';
export type { Arrival, Route } from './ports/peer-pipe.ts';
export type { Departure } from './ports/peer-stream.ts';
export { ProcessClock, type ProcessClockOptions } from './ports/process-clock.ts';
export { pick, SeededRandom } from './ports/seeded-random.ts';
export { SimulatedAuthenticator, saslStepMs } from './ports/simulated-authenticator.ts';
export {
  type DiskOperation,
  SimulatedDisk,
  type SimulatedDiskOptions,
} from './ports/simulated-disk.ts';
export {
  type NetworkEvents,
  SimulatedConnection,
  SimulatedNetwork,
  type SimulatedNetworkOptions,
} from './ports/simulated-network.ts';
export { PeerFabric, SimulatedPeerNetwork } from './ports/simulated-peer-network.ts';
export { Trace } from './ports/trace.ts';
export { demand, Violation } from './ports/violation.ts';
export {
  type HandshakeOptions,
  type Received,
  type Reply,
  ScriptedClient,
  type ScriptedConnection,
  type ScriptedServer,
} from './standalone/scripted-client.ts';
