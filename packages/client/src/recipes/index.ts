/**
 * Recipes: locks, elections, queues, caches and other building blocks of distributed programs. They
 * work with any ZooKeeper server, and share their znodes with the recipes of the same name in
 * Apache Curator. `docs/reference/recipes.md` leads from a task to the recipe.
 *
 * A recipe repeats a request after a lost connection or a refusal that may pass. The pause doubles
 * from 100 ms to 5 s, and is shortened at random by up to a half. A request is never repeated while
 * it is in flight, so recipes ignore the client's `requestTimeoutMs`. `release` and `close` wait
 * until their znode is deleted or the session has ended.
 *
 * A wait goes on, but emits a `ZooKeeperWarning`, after a session timeout without a first
 * connection, after eight refusals in a row, after 30 s on a read-only server, and after 30 s of
 * waiting without `timeoutMs` for a lock of the same client. A client repeats a warning at most
 * every ten minutes.
 *
 * @module @meerkat/client/recipes
 */

export { Barrier, type BarrierOptions } from './barriers/barrier.ts';
export { DoubleBarrier, type DoubleBarrierOptions } from './barriers/double-barrier.ts';
export type { CacheChange, CachedNode, WatchMethod } from './caches/cached-znodes.ts';
export { ChildrenCache } from './caches/children-cache.ts';
export { NodeCache } from './caches/node-cache.ts';
export { TreeCache, type TreeCacheOptions } from './caches/tree-cache.ts';
export type {
  CacheSnapshot,
  ChangesOptions,
  ZnodeCache,
} from './caches/znode-cache.ts';
export { ConfigCenter, type ConfigOptions, type ConfigSetOptions } from './config/config-center.ts';
export type { FallbackStore } from './config/config-fallback.ts';
export type { ConfigVersion } from './config/config-history.ts';
export type {
  ConfigInputs,
  ConfigKey,
  ConfigKeys,
  ConfigSnapshot,
  ConfigValues,
} from './config/config-keys.ts';
export type { StandardIssue, StandardResult, StandardSchema } from './config/validate-value.ts';
export {
  type BindOptions,
  type BoundName,
  type NameBinding,
  NameTree,
} from './discovery/name-tree.ts';
export {
  leastLoaded,
  type ProviderStrategy,
  randomInstance,
  roundRobin,
  type StrategyContext,
  sticky,
  weightedRandom,
} from './discovery/provider-strategies.ts';
export { ServiceCache, serviceNames } from './discovery/service-cache.ts';
export {
  type ServiceDescription,
  type ServiceInstance,
  type ServiceType,
  uriOf,
} from './discovery/service-instance.ts';
export {
  type DownPolicy,
  ServiceProvider,
  type ServiceProviderOptions,
} from './discovery/service-provider.ts';
export {
  type HealthOptions,
  type RegistrationOptions,
  ServiceRegistration,
} from './discovery/service-registration.ts';
export type { Candidate, ElectionOptions } from './elections/election-lock.ts';
export { type LeaderChange, LeaderLatch } from './elections/leader-latch.ts';
export { type LeaderJob, LeaderSelector } from './elections/leader-selector.ts';
export { IdSequence, type IdSequenceOptions } from './ids/id-sequence.ts';
export { SnowflakeIds, type SnowflakeOptions } from './ids/snowflake-ids.ts';
export { WorkerId, type WorkerIdOptions } from './ids/worker-id.ts';
export { type MultiLease, MultiLock } from './locks/multi-lock.ts';
export { Mutex, type MutexOptions } from './locks/mutex.ts';
export type { LockOptions, OrderedLock, Participant } from './locks/ordered-lock.ts';
export { ReadWriteLock, type WriteLease } from './locks/read-write-lock.ts';
export { type ReentrantAcquireOptions, ReentrantMutex } from './locks/reentrant-mutex.ts';
export { Semaphore, type SemaphoreOptions } from './locks/semaphore.ts';
export { GroupMember, type GroupOptions } from './membership/group-member.ts';
export { PersistentNode, type PersistentNodeOptions } from './membership/persistent-node.ts';
export * from './primitives/errors.ts';
export type { Acquirable, Lease } from './primitives/lease.ts';
export type { LostWhen } from './primitives/lease-state.ts';
export type { WaitOptions } from './primitives/waiting.ts';
export {
  type CreateParentsOptions,
  createParents,
  createProtected,
  deleteGuaranteed,
  type ProtectedCreateOptions,
} from './primitives/znodes.ts';
export { SimpleQueue, type SimpleQueueOptions } from './queues/simple-queue.ts';
export {
  DelayQueue,
  type DelayQueueOptions,
  PriorityQueue,
  type Work,
  type WorkOptions,
  WorkQueue,
  type WorkQueueOptions,
  type WorkSource,
} from './queues/work-queue.ts';
export {
  type CoordinatorOptions,
  TransactionCoordinator,
  type TransactionRequest,
} from './transactions/transaction-coordinator.ts';
export {
  type ParticipantOptions,
  type TransactionHandlers,
  TransactionParticipant,
} from './transactions/transaction-participant.ts';
export type { Transaction, TransactionOutcome } from './transactions/transaction-record.ts';
export { AtomicInteger, AtomicLong } from './values/atomic-numbers.ts';
export { type AtomicOptions, AtomicValue, type Updated, unchanged } from './values/atomic-value.ts';
export { SharedCount } from './values/shared-count.ts';
export { type SharedOptions, SharedValue, type Versioned } from './values/shared-value.ts';
