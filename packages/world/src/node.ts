// The parts that need Node.
export { nodeGzip } from './base/node-gzip.ts';
export { type DiskRule, type DiskUnderTest, diskContract } from './ports/disk-contract.ts';
export {
  InProcessServer,
  type InProcessServerOptions,
  type ServerNotice,
} from './standalone/in-process-server.ts';
