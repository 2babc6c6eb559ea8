import {
  defaultEnsembleConfig,
  defaultReplicaConfig,
  type EnsembleConfig,
  type LearnerType,
} from '@meerkat/engine';
import type { Secret } from '@meerkat/protocol';
import { defaultAdminConfig } from './admin-config.ts';
import { defaultAuditConfig } from './audit-config.ts';
import { defaultBackupConfig } from './backup-config.ts';
import { defaultMemberSecurity, type MemberSecurityConfig } from './member-security-config.ts';
import { defaultSaslSettings, type EnforcementKeys } from './sasl-settings.ts';
import type { ServerConfig } from './server-config.ts';
import { defaultTlsSettings } from './tls-defaults.ts';

/** Objects that are set only as a whole. */
type Whole = Secret | ReadonlyMap<unknown, unknown> | ((...args: never[]) => unknown);

/** A mutable copy of a configuration type. */
export type Draft<Config> = Config extends Whole
  ? Config
  : Config extends object
    ? { -readonly [Key in keyof Config]: Draft<Config[Key]> }
    : Config;

/**
 * A configuration while its keys are read. `finishConfiguration` and `resolveEnsemble` compute the
 * values that depend on several keys.
 */
export interface ConfigurationDraft {
  /** Values that depend on one key only. */
  readonly server: Draft<ServerConfig>;
  dataDir: string | null;
  dataLogDir: string | null;
  clientPort: number | null;
  clientPortAddress: string | null;
  secureClientPort: number | null;
  secureClientPortAddress: string | null;
  /** -1 means two ticks. */
  minSessionTimeoutMs: number;
  /** -1 means twenty ticks. */
  maxSessionTimeoutMs: number;
  /** -1 means the value of `jute.maxbuffer`. */
  maxBufferExtraBytes: number;
  dynamicConfigFile: string | null;
  standaloneEnabled: boolean;
  /** Settings of an ensemble, ignored by a standalone server. */
  readonly ensemble: Draft<Omit<EnsembleConfig, 'myId' | 'members'>>;
  /** Null when it is not set, which is an error in an ensemble. */
  initLimitTicks: number | null;
  /** Null when it is not set, which is an error in an ensemble. */
  syncLimitTicks: number | null;
  /** -1 means `syncLimit` ticks. */
  quorumCnxnTimeoutMs: number;
  /** `peerType`, only compared with the member's own line. */
  peerType: LearnerType | null;
  oraclePath: string | null;
  readonly enforcement: EnforcementKeys;
  /** `observer.syncEnabled`, which overrides `syncEnabled`. */
  observerLogs: boolean | null;
}

/** The paths, like `server.listener.port`, of the fields of a draft that can hold a `Value`. */
export type FieldPath<Value> = PathIn<ConfigurationDraft, Value> & string;

type PathIn<Part, Value> = {
  [Name in keyof Part & string]: [Value] extends [Part[Name]]
    ? Name
    : [Part[Name]] extends [Whole | readonly unknown[]]
      ? never
      : [Part[Name]] extends [object]
        ? `${Name}.${PathIn<Part[Name], Value>}`
        : never;
}[keyof Part & string];

/** Sets the field at a path. */
export function setField<Value>(
  draft: ConfigurationDraft,
  path: FieldPath<Value>,
  value: Value,
): void {
  const names = path.split('.');
  const field = names.pop() as string;
  let part: object = draft;
  for (const name of names) part = Reflect.get(part, name) as object;
  Reflect.set(part, field, value);
}

/** Creates a configuration with all defaults. */
export function emptyDraft(): ConfigurationDraft {
  const replica = structuredClone(defaultReplicaConfig) as Draft<ServerConfig['replica']>;
  return {
    server: {
      file: null,
      maskedText: null,
      listener: {
        host: null,
        port: 0,
        secure: null,
        portUnification: false,
        tlsHandshakesMax: 8,
        ioThreads: 'auto',
        dropsTlsWhenNotServing: false,
        backlog: -1,
        maxClientCnxns: 60,
        maxCnxns: 0,
        handshakeTimeoutMs: 10_000,
        tcpKeepAlive: false,
      },
      clientTls: defaultTlsSettings('ssl.'),
      reloadIntervalMs: 10_000,
      words: { whitelist: 'srvr' },
      memberSecurity: defaultMemberSecurity() as Draft<MemberSecurityConfig>,
      peers: { keepAlive: false },
      replica,
      sasl: { ...defaultSaslSettings },
      authProviderModules: [],
      audit: { ...defaultAuditConfig } as Draft<ServerConfig['audit']>,
      backup: { ...defaultBackupConfig },
      recordsAuthors: true,
      acceptsLoss: false,
      memoryLimitBytes: null,
      admin: defaultAdminConfig() as Draft<ServerConfig['admin']>,
    },
    dataDir: null,
    dataLogDir: null,
    clientPort: null,
    clientPortAddress: null,
    secureClientPort: null,
    secureClientPortAddress: null,
    minSessionTimeoutMs: -1,
    maxSessionTimeoutMs: -1,
    maxBufferExtraBytes: -1,
    dynamicConfigFile: null,
    standaloneEnabled: true,
    ensemble: structuredClone(defaultEnsembleConfig) as ConfigurationDraft['ensemble'],
    initLimitTicks: null,
    syncLimitTicks: null,
    quorumCnxnTimeoutMs: -1,
    peerType: null,
    oraclePath: null,
    enforcement: { requiresSasl: false, isEnabled: false, schemes: [], olderSchemes: [] },
    observerLogs: null,
  };
}
