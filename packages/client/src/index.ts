/**
 * A client for ZooKeeper servers from version 3.4 on. Start with `connect`.
 *
 * @module @meerkat/client
 */
export * from './browser.ts';
export { type ConnectOptions, connect, open } from './connect.ts';
export { type AtomicFile, fileStore } from './node/atomic-file.ts';
export { nodePorts } from './node/node-ports.ts';
export {
  secureContextOf,
  type TlsFile,
  type TlsOptions,
  type TlsStore,
} from './node/tls-options.ts';
export { type TlsDialer, tlsDialerOf, tlsTransport } from './node/tls-transport.ts';
export { type RunOptions, runWithSession, type SessionWork } from './run-with-session.ts';
