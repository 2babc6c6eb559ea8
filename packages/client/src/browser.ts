/**
 * The client without the modules of Node. A browser has no sockets, so there is no `connect`:
 * create a `ZooKeeper` with your own `ClientPorts`.
 *
 * @module @meerkat/client/browser
 */
export {
  AddWatchMode,
  type DigestCredential,
  ErrorCode,
  errorName,
  errorTable,
  formatLong,
  formatZxid,
  Perms,
  type SaslClientStep,
  SaslError,
} from '@meerkat/protocol';
export {
  type Acl,
  type AclEntry,
  creatorAllAcl,
  formatPerms,
  openAcl,
  parsePerms,
  readAcl,
} from './base/acl.ts';
export * from './base/errors.ts';
export type { SessionId, Zxid } from './base/ids.ts';
export { type ClientLimits, defaultLimits } from './base/limits.ts';
export type { ListenerErrorHandler } from './base/listeners.ts';
export { pathProblem, validatePath } from './base/paths.ts';
export type {
  ClientPorts,
  Clock,
  HostCallback,
  HostPort,
  KerberosCredential,
  Random,
  Resolver,
  SaslMechanism,
  SrvCallback,
  SrvRecord,
  Stream,
  StreamHandler,
  TimerHandle,
  Transport,
} from './base/ports.ts';
export type { StandardIssue, StandardResult, StandardSchema } from './base/standard-schema.ts';
export { Stat, type StatFields } from './base/stat.ts';
export * from './base/states.ts';
export type { WatchEvent, WatchEventType, Watcher } from './base/watch-events.ts';
export type { ClientOptions } from './client/options.ts';
export { ZooKeeper } from './client/zookeeper.ts';
export type { AclAndStat, ClientIdentity } from './operations/acls.ts';
export type { Reconfiguration } from './operations/admin.ts';
export type { ChildCursor, ChildrenAndStat, ChildrenPage } from './operations/children.ts';
export type { Created, CreateMode } from './operations/create.ts';
export type { NodeData } from './operations/data.ts';
export type {
  MultiOperation,
  MultiReadOperation,
  MultiReadResult,
  MultiResult,
} from './operations/multi.ts';
export type { Data } from './operations/values.ts';
export type { PersistentWatchMode, WatchSelection } from './operations/watching.ts';
export type {
  AddWatchOptions,
  CheckWatchesOptions,
  CreateOptions,
  DeleteTreeOptions,
  ReadOptions,
  RemoveWatchesOptions,
  VersionOptions,
  WalkOptions,
  WatchOptions,
} from './requests/call-options.ts';
export type { Credential } from './requests/credentials.ts';
export type {
  CallEnd,
  CallStart,
  ClientHooks,
  DialEnd,
  WatchEventDelivery,
} from './requests/hooks.ts';
export type { RequestOptions } from './requests/request.ts';
export type { SaslCredential } from './sasl/mechanism.ts';
export { type ConnectTarget, formatServer, parseConnectString } from './servers/connect-string.ts';
export type { SessionTicket } from './session/handshake.ts';
export {
  type WatchChange,
  type WatchGap,
  type WatchSource,
  WatchStream,
  type WatchStreamEvent,
  type WatchStreamMode,
  type WatchStreamOptions,
} from './watches/watch-stream.ts';
export {
  bytes,
  type Codec,
  CodecError,
  type CodecErrorDetails,
  checked,
  json,
  utf8,
  ValidationError,
} from './znodes/codecs.ts';
export { TypedZnodes, type ValueAndStat, type ZnodeAccess } from './znodes/typed-znodes.ts';
export type { WalkedZnode } from './znodes/walk-source.ts';
