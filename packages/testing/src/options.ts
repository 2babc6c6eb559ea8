import type { ClientOptions } from '@meerkat/client';
import {
  defaultEnsembleConfig,
  defaultReplicaConfig,
  type EnsembleConfig,
  parseQuorumConfig,
  type ReplicaConfig,
} from '@meerkat/engine';
import { Secret } from '@meerkat/protocol';
import { testLimits } from './limits.ts';
import { peerHostOf } from './member.ts';

/** Options of `TestEnsemble.start`. */
export interface TestEnsembleOptions {
  /** Number of members, 1 to 9. Default 1. */
  readonly members?: number;
  /**
   * `tcp`: each member has a port on 127.0.0.1 for clients in any process. `memory`: no ports are
   * opened; only `client()` and `connect(ensemble.connectString, { ports: ensemble.ports })` can
   * connect. Default `tcp`.
   */
  readonly transport?: 'tcp' | 'memory';
  /**
   * `memory`: data is in memory. `directory`: data is in a temporary directory with the files of a
   * server, which is deleted when the ensemble is closed. Default `memory`.
   */
  readonly storage?: 'memory' | 'directory';
  /**
   * `real`: time passes as usual, and `advanceTime` skips ahead. `manual`: for the members and the
   * clients of `client()`, time passes only by `advanceTime`. Default `real`.
   */
  readonly clock?: 'real' | 'manual';
  /** Seed of the members' random numbers. Default: random. */
  readonly seed?: number;
  /** `tickTime`, ms: sessions expire at multiples of it. Default 2000. */
  readonly tickTimeMs?: number;
  /** The minimum session timeout, ms. Default 2 ticks. */
  readonly minSessionTimeoutMs?: number;
  /** The maximum session timeout, ms. Default 60,000, or 20 ticks if that is more. */
  readonly maxSessionTimeoutMs?: number;
  /**
   * Time for which members keep their connections without a leader, ms. Default 2000. With 0,
   * an election disconnects all clients, as in ZooKeeper.
   */
  readonly electionHoldMs?: number;
  /**
   * Other settings of the members, by their names in the engine. By default TTL znodes are enabled,
   * `initLimit` is 2 ticks, and `syncLimit` is 5.
   */
  readonly config?: MemberSettings;
}

/** The settings of a member, of which any may be missing. */
interface MemberSettings
  extends Partial<Omit<ReplicaConfig, 'digestAuth' | 'ensemble' | 'limits'>> {
  readonly digestAuth?: Omit<ReplicaConfig['digestAuth'], 'superDigest'> & {
    readonly superDigest: Secret | string | null;
  };
  /** A single member is a standalone server, unless this has `myId` and `members`. */
  readonly ensemble?: EnsembleSettings | null;
  readonly limits?: Partial<ReplicaConfig['limits']>;
}

interface EnsembleSettings extends Partial<Omit<EnsembleConfig, 'election'>> {
  readonly election?: Partial<EnsembleConfig['election']>;
}

/** Options of `TestEnsemble.client`: those of `connect`. */
export interface TestClientOptions extends ClientOptions {
  /** The chroot of the client, such as `/app`. Default: none. */
  readonly chroot?: string;
  /**
   * Timeout of the first connection, in ms of the ensemble's time. Default: the session timeout.
   */
  readonly connectTimeoutMs?: number;
  /** Aborts waiting for the first connection. */
  readonly signal?: AbortSignal;
}

/** @throws Error when an option is invalid */
export function validateOptions(options: TestEnsembleOptions): void {
  const { members = 1, transport = 'tcp', storage = 'memory', clock = 'real' } = options;
  if (!Number.isInteger(members) || members < 1 || members > testLimits.membersMax) {
    throw invalidOption('members', members, `a whole number from 1 to ${testLimits.membersMax}`);
  }
  checkOneOf('transport', transport, ['tcp', 'memory']);
  checkOneOf('storage', storage, ['memory', 'directory']);
  checkOneOf('clock', clock, ['real', 'manual']);
  for (const name of ['tickTimeMs', 'minSessionTimeoutMs', 'maxSessionTimeoutMs'] as const) {
    const value = options[name];
    if (value === undefined || (Number.isInteger(value) && value > 0)) continue;
    throw invalidOption(name, value, 'a whole number of ms, at least 1');
  }
  const { electionHoldMs = 0 } = options;
  if (!Number.isInteger(electionHoldMs) || electionHoldMs < 0) {
    throw invalidOption('electionHoldMs', electionHoldMs, 'a whole number of ms, at least 0');
  }
}

/** Creates the configuration of one member. */
export function configOf(
  options: TestEnsembleOptions,
  memberIndex: number,
  addresses: readonly string[],
  dataDirectory: string,
): ReplicaConfig {
  const tickTimeMs = options.tickTimeMs ?? 2000;
  const base: ReplicaConfig = {
    ...defaultReplicaConfig,
    serverId: memberIndex + 1,
    tickTimeMs,
    minSessionTimeoutMs: options.minSessionTimeoutMs ?? 2 * tickTimeMs,
    maxSessionTimeoutMs: options.maxSessionTimeoutMs ?? Math.max(60_000, 20 * tickTimeMs),
    // Allocating the default of 64 MB would take most of the start.
    txnLog: { ...defaultReplicaConfig.txnLog, preAllocSizeKb: 64 },
    extendedTypesEnabled: true,
    ensemble: addresses.length === 1 ? null : ensembleOf(memberIndex, addresses),
    // A client that has used up its quota would wait until the test advances the time.
    ...(options.clock === 'manual' && {
      limits: { ...defaultReplicaConfig.limits, quotaUnits: 0 },
    }),
  };
  const { config: settings = {}, electionHoldMs } = options;
  const { digestAuth = base.digestAuth } = settings;
  const { superDigest } = digestAuth;
  const ensemble = changeEnsemble(base.ensemble, settings.ensemble);
  return {
    ...base,
    ...settings,
    digestAuth: {
      ...digestAuth,
      superDigest: typeof superDigest === 'string' ? new Secret(superDigest) : superDigest,
    },
    ensemble: ensemble && {
      ...ensemble,
      electionHoldMs: electionHoldMs ?? ensemble.electionHoldMs,
    },
    limits: { ...base.limits, ...settings.limits },
    dataDir: dataDirectory,
    dataLogDir: dataDirectory,
  };
}

/** Applies `config.ensemble` to the kit's own settings, which are null for a single member. */
function changeEnsemble(
  own: EnsembleConfig | null,
  settings: EnsembleSettings | null = {},
): EnsembleConfig | null {
  const { myId, members } = { ...own, ...settings };
  if (settings === null || myId === undefined || members === undefined) return null;
  const base = own ?? defaultEnsembleConfig;
  const election = { ...base.election, ...settings.election };
  return { ...base, ...settings, myId, members, election };
}

function ensembleOf(memberIndex: number, addresses: readonly string[]): EnsembleConfig {
  const lines = addresses.map((address, index) => {
    return `server.${index + 1}=${peerHostOf(index)}:2888:3888:participant;${address}`;
  });
  return {
    ...defaultEnsembleConfig,
    myId: memberIndex + 1,
    members: parseQuorumConfig(lines.join('\n')),
    // Messages take no time here: a member without a reply after two ticks has asked the wrong one.
    initLimitTicks: 2,
    // All votes arrive at once, so there is no better one to wait for.
    election: { ...defaultEnsembleConfig.election, finalizeWaitMs: 10 },
  };
}

function checkOneOf(name: string, value: unknown, known: readonly string[]): void {
  if (typeof value === 'string' && known.includes(value)) return;
  throw invalidOption(name, value, known.map((each) => `"${each}"`).join(' or '));
}

function invalidOption(name: string, value: unknown, rule: string): Error {
  return new Error(`Cannot start an ensemble: ${name} is ${String(value)}, expected ${rule}`);
}
