import {
  defaultEnsembleConfig,
  defaultEnsembleLimits,
  defaultLimits,
  defaultReplicaConfig,
  type EnsembleConfig,
  parseQuorumConfig,
  type ReplicaConfig,
} from '@meerkat/engine';
import { Secret } from '@meerkat/protocol';
import { SeededRandom } from '@meerkat/world';
import type { ModelOracle } from '../model/electorate.ts';
import { superDigest } from '../model/model-reconfig.ts';
import { ConfigurationFiles } from './configuration-files.ts';
import { type DrawnLimits, plainLimits } from './drawn-limits.ts';
import { type DrawnRoles, drawRoles, plainRoles } from './drawn-roles.ts';
import { type DrawnStorage, plainStorage } from './drawn-storage.ts';
import type { DrawnTuning } from './drawn-tuning.ts';
import { clientPort, electionPort, observerMasterPort, quorumPort } from './ensemble-member.ts';
import type { RareSettings } from './rare-settings.ts';

/** The settings that are drawn from a seed before the simulation starts. */
export interface EnsembleSettings extends DrawnRoles, DrawnStorage, DrawnLimits {
  /** Members that vote; 1 is a standalone server. */
  readonly voters: number;
  /** Members that may be added later; 0 for a fixed membership. */
  readonly spares: number;
  /** The id of the first member; the others follow. */
  readonly firstId: number;
  readonly clients: number;
  readonly tickTimeMs: number;
  /** Minimum and maximum latency, ms. */
  readonly latencyMs: readonly [number, number];
  readonly systemBytesMax: number;
  readonly diskLatencyMs: number;
  readonly snapCount: number;
  readonly commitLogCount: number;
  readonly snapshotSizeFactor: number;
  /** Whether members with even ids send snapshots where the others send logged transactions. */
  readonly evenSendSnapshots: boolean;
  readonly preAllocSizeKb: number;
  /** Transactions after which a leader begins a new epoch. */
  readonly epochTransactionsMax: number;
  readonly logGroupBytesMax: number;
  readonly closeSessionTxnEnabled: boolean;
  /** Members that behave like Java do not have it. */
  readonly linearizableReads?: boolean;
  /** The same applies. */
  readonly keeperExtensions?: boolean;
  /** The same applies. */
  readonly earlyCommits?: boolean;
  /** Whether the first client brings the counters of busy znodes close to their ends. */
  readonly beginsWithOldCounters?: boolean;
  /** How often leaders look for unused containers and TTL znodes, ms. */
  readonly containerCheckMs: number;
  /** How long a container may wait for its first child, ms; 0 for no limit. */
  readonly maxNeverUsedMs: number;
  /** Duration of the period with faults, ms. */
  readonly stormMs: number;
  /** The longest pause between two faults, ms. */
  readonly faultGapMs: number;
  /** The longest pause of a client between two actions, ms. */
  readonly thinkMs: number;
  /** The ids of the members that behave like ZooKeeper 3.8. Default: none. */
  readonly javaIds?: readonly number[];
  /** `repairJavaFollowers`. Default: true. */
  readonly repairJavaFollowers?: boolean;
  /** `electionHoldMs` of the members that run Meerkat. Default: 0. */
  readonly electionHoldMs?: number;
  /** The one of two voters that the oracle chooses first. Default: there is no oracle. */
  readonly chosenId?: number;
  /** Default: the engine's defaults. */
  readonly tuning?: DrawnTuning;
  /** Default: the engine's defaults. */
  readonly rare?: RareSettings;
}

/** Three voters on a fast network, with no clients and no faults. */
export const quietSettings: EnsembleSettings = {
  ...plainRoles,
  ...plainStorage,
  ...plainLimits,
  voters: 3,
  spares: 0,
  firstId: 1,
  clients: 0,
  tickTimeMs: 2000,
  latencyMs: [1, 1],
  systemBytesMax: 100_000,
  diskLatencyMs: 0,
  snapCount: 100_000,
  commitLogCount: 500,
  snapshotSizeFactor: 0.33,
  evenSendSnapshots: false,
  preAllocSizeKb: 4,
  epochTransactionsMax: 0xffff0000,
  logGroupBytesMax: 64 * 1024,
  closeSessionTxnEnabled: true,
  containerCheckMs: 1e9,
  maxNeverUsedMs: 0,
  stormMs: 0,
  faultGapMs: 0,
  thinkMs: 0,
};

/** Draws the reconfiguration settings separately, so that they do not affect the other draws. */
export function drawSpares(random: SeededRandom, voters: number): number {
  return voters >= 3 && random.percent(35) ? 1 + random.below(3) : 0;
}

/** Draws `electionHoldMs`: none, the default, or a time that often ends within an election. */
export function drawHoldMs(random: SeededRandom): number {
  if (random.percent(40)) return 0;
  return random.percent(70) ? defaultEnsembleConfig.electionHoldMs : 1 + random.below(600);
}

/** Draws `earlyCommits` from a random sequence of its own, for every kind of simulation. */
export function drawEarlyCommits(seed: number): boolean {
  return new SeededRandom(seed + 67_000_003).percent(40);
}

/** Makes one ensemble in twelve a pair of voters, most of them with an oracle. */
export function drawPair(
  random: SeededRandom,
  { firstId }: Pick<EnsembleSettings, 'firstId'>,
): Partial<EnsembleSettings> {
  if (!random.percent(8)) return {};
  return { voters: 2, ...(random.percent(80) && { chosenId: firstId + random.below(2) }) };
}

/** Draws the Java members: a fifth of the ensembles have some, and at least one of Meerkat. */
export function drawJavaIds(
  random: SeededRandom,
  { voters, observers, firstId }: EnsembleSettings,
): number[] {
  if (voters === 1 || !random.percent(20)) return [];
  const ids = Array.from({ length: voters + observers }, (_, i) => firstId + i);
  ids.splice(random.below(voters), 1);
  const certain = random.below(voters - 1);
  return ids.filter((_, index) => index === certain || random.percent(40));
}

/** Draws the settings of an ensemble. */
export function drawSettings(
  random: SeededRandom,
): Omit<EnsembleSettings, keyof DrawnStorage | keyof DrawnLimits> {
  const voters = [3, 3, 3, 5, 5, 4, 7][random.below(7)] ?? 3;
  const isQuick = random.percent(30) && voters <= 5;
  return {
    voters,
    spares: 0,
    firstId: random.percent(90) ? 1 : 250 - voters,
    clients: 3 + random.below(5),
    tickTimeMs: isQuick ? 500 : 2000,
    // Each connection attempt gets the session timeout divided by the number of servers. Ten
    // latencies must fit in that.
    latencyMs: [random.below(3), 3 + random.below(isQuick ? 8 : 40)],
    systemBytesMax: random.percent(35) ? 500 : 100_000,
    // A sync takes ten times as long.
    diskLatencyMs: random.percent(30) ? 1 + random.below(4) : random.below(3) / 2,
    snapCount: 10 + random.below(random.percent(50) ? 50 : 400),
    commitLogCount: random.percent(50) ? 5 + random.below(50) : 500,
    snapshotSizeFactor: random.percent(50) ? 0.33 : 1000,
    evenSendSnapshots: random.percent(40),
    logGroupBytesMax: random.percent(50) ? 2048 : 64 * 1024,
    preAllocSizeKb: random.percent(80) ? 4 : 0,
    closeSessionTxnEnabled: random.percent(80),
    stormMs: 20_000 + random.below(100_000),
    faultGapMs: 1000 + random.below(random.percent(50) ? 4000 : 20_000),
    epochTransactionsMax: random.percent(20) ? 60 + random.below(1500) : 0xffff0000,
    thinkMs: 200 + random.below(2500),
    containerCheckMs: 500 + random.below(6000),
    maxNeverUsedMs: random.percent(50) ? 0 : 1000 + random.below(30_000),
    ...drawRoles(new SeededRandom(random.below(2 ** 32))),
  };
}

/** The configuration of one member. */
export function memberConfig(
  settings: EnsembleSettings,
  id: number,
  oracle: ModelOracle | null = oracleOf(settings),
): ReplicaConfig {
  const { tickTimeMs, voters, rare = {} } = settings;
  const base = defaultReplicaConfig;
  return {
    ...base,
    serverId: id,
    dataDir: dataDirOf(id),
    dataLogDir: settings.separateLogs ? `${dataDirOf(id)}/logs` : dataDirOf(id),
    tickTimeMs,
    minSessionTimeoutMs: 2 * tickTimeMs,
    maxSessionTimeoutMs: (id % 2 === 1 ? (rare.oddSessionTicksMax ?? 20) : 20) * tickTimeMs,
    txnLog: {
      ...base.txnLog,
      ...rare.txnLog,
      // Each snapshot closes the gaps in the log of a Java member.
      snapCount: settings.javaIds?.includes(id) ? 20 * settings.snapCount : settings.snapCount,
      preAllocSizeKb: settings.preAllocSizeKb,
      txnLogSizeLimitKb: settings.logFileKb,
    },
    snapshot: {
      ...base.snapshot,
      ...settings.tuning?.snapshot,
      ...rare.snapshot,
      dbAutocreate: settings.dbAutocreate,
    },
    closeSessionTxnEnabled: settings.closeSessionTxnEnabled,
    digestEnabled: settings.digests,
    extendedTypesEnabled: true,
    keeperExtensions: settings.keeperExtensions === true && !settings.javaIds?.includes(id),
    readOnlyModeEnabled: settings.readOnly,
    requestThrottle: { ...base.requestThrottle, maxRequests: settings.requestsInProcessMax },
    container: {
      ...base.container,
      checkIntervalMs: settings.containerCheckMs,
      maxNeverUsedIntervalMs: settings.maxNeverUsedMs,
    },
    reconfigEnabled: settings.spares > 0,
    digestAuth: { ...base.digestAuth, superDigest: new Secret(superDigest) },
    ensemble: voters === 1 ? null : ensembleConfig(settings, id, oracle),
    limits: {
      ...defaultLimits,
      ...settings.limits,
      ...rare.limits,
      logGroupBytesMax: settings.logGroupBytesMax,
      snapshotSliceBytes: settings.snapshotSliceBytes,
    },
  };
}

function ensembleConfig(
  settings: EnsembleSettings,
  id: number,
  oracle: ModelOracle | null,
): EnsembleConfig {
  return {
    ...defaultEnsembleConfig,
    ...settings.tuning?.ensemble,
    ...settings.rare?.ensemble,
    myId: id,
    members: parseQuorumConfig(membersText(settings)),
    oracle: oracle === null ? null : { isChosen: () => oracle.chosenId === id },
    localSessionsEnabled: settings.localSessions,
    localSessionsUpgradingEnabled: settings.localSessionsUpgrading,
    observerLogs: settings.observerLogs,
    observerMasterPort: settings.observerMasters ? observerMasterPort : 0,
    commitLogCount: settings.commitLogCount,
    snapshotSizeFactor: sendsNoLogs(settings, id) ? -1 : settings.snapshotSizeFactor,
    repairJavaFollowers: settings.repairJavaFollowers ?? true,
    electionHoldMs: settings.javaIds?.includes(id) ? 0 : (settings.electionHoldMs ?? 0),
    linearizableReads: settings.linearizableReads === true && !settings.javaIds?.includes(id),
    earlyCommits: settings.earlyCommits === true && !settings.javaIds?.includes(id),
    epochTransactionsMax: settings.epochTransactionsMax,
    limits: { ...defaultEnsembleLimits, ...settings.ensembleLimits },
    dynamicFile: settings.spares > 0 ? new ConfigurationFiles(dataDirOf(id)).dynamicFile : null,
  };
}

/** Returns the oracle of an ensemble as it is at the start; null when it has none. */
export function oracleOf({ chosenId }: EnsembleSettings): ModelOracle | null {
  return chosenId === undefined ? null : { chosenId };
}

/** A Java leader would send its logs across a gap [ZOOKEEPER-2418]. */
function sendsNoLogs({ evenSendSnapshots, javaIds = [] }: EnsembleSettings, id: number): boolean {
  return (evenSendSnapshots && id % 2 === 0) || javaIds.includes(id);
}

/** A member's data directory. It is unique, so that an error identifies the member. */
export function dataDirOf(id: number): string {
  return `/data-${id}`;
}

/** The `server.N` lines. */
export function membersText({ voters, observers, firstId }: EnsembleSettings): string {
  const lines: string[] = [];
  for (let id = firstId; id < firstId + voters + observers; id++) {
    const type = id < firstId + voters ? 'participant' : 'observer';
    lines.push(`server.${id}=${memberLine(id, type)}`);
  }
  return lines.join('\n');
}

/** Returns the value of a `server.N` line. */
export function memberLine(id: number, type: 'participant' | 'observer', shift = 0): string {
  const ports = `${quorumPort + shift}:${electionPort + shift}`;
  return `host${id}:${ports}:${type};0.0.0.0:${clientPort}`;
}

/** Returns the `server.N` lines of these voters. */
export function votersText(ids: readonly number[]): string {
  return ids.map((id) => `server.${id}=${memberLine(id, 'participant')}`).join('\n');
}
