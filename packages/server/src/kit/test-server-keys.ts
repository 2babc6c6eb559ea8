import { isDeepStrictEqual } from 'node:util';
import { defaultReplicaConfig, type Property, type ReplicaConfig } from '@meerkat/engine';
import { type Defaults, withDefaults } from '../configuration/defaults.ts';
import { findKey } from '../configuration/key-table.ts';
import { isMembershipKey } from '../configuration/membership.ts';
import { misspeltKey, shownKey } from '../configuration/misread-keys.ts';
import { applyArguments, argumentsPlace } from '../configuration/read-configuration.ts';
import { ensembleSettingsOf } from '../configuration/resolve-ensemble.ts';
import { ConfigurationError, ValueError } from '../configuration/settings/configuration-error.ts';
import { type ConfigurationDraft, emptyDraft } from '../configuration/settings/draft.ts';
import type { ServerConfig } from '../configuration/settings/server-config.ts';
import { javaTrim } from '../configuration/values/java-trim.ts';

/** The settings that exist both as an option and as a key. The key takes precedence. */
interface SharedSettings {
  readonly port: number;
  readonly tickTimeMs: number;
}

/**
 * Keys of zoo.cfg for the members of the test kit. These have the engine, but not the rest of a
 * server, so keys for its ports, files and threads are left out, with a warning.
 */
export class TestServerKeys {
  /** The settings for the whole ensemble. `configure` returns those of a member. */
  readonly config: ServerConfig;
  readonly warnings: readonly string[];
  readonly #properties: readonly Property[];

  /** @throws ConfigurationError for an unknown key or an invalid value */
  constructor(keys: Defaults, { port, tickTimeMs }: SharedSettings) {
    const all = withDefaults([], keys);
    const unused = all.filter(needsServer);
    this.#properties = all.filter((property) => !unused.includes(property));
    // The kit derives its session timeouts from the tick, so only `configure` can compare them.
    const timeouts = { minSessionTimeoutMs: 0, maxSessionTimeoutMs: 0x7fffffff };
    const draft = draftOf({ ...defaultReplicaConfig, tickTimeMs, ...timeouts });
    draft.clientPort = port;
    const { config, notices } = applyArguments(draft, this.#properties);
    this.config = config;
    this.warnings = [
      ...notices.map(({ message }) => message),
      ...unused.map(
        ({ key }) =>
          `${shownKey(key)} has no effect on a test server; to test with it, use meerkat server`,
      ),
    ];
  }

  /**
   * Applies the keys to the configuration of a member.
   *
   * @throws ConfigurationError when a key contradicts another setting
   */
  configure(member: ReplicaConfig): ReplicaConfig {
    const draft = draftOf(member);
    const { replica } = applyArguments(draft, this.#properties).config;
    const ensemble = member.ensemble && {
      ...member.ensemble,
      ...ensembleSettingsOf(draft, argumentsPlace.file),
    };
    return { ...replica, ensemble };
  }
}

/** Describes a member of the kit as the draft of a server. */
function draftOf({ ensemble, ...replica }: ReplicaConfig): ConfigurationDraft {
  const draft = emptyDraft();
  const { server } = draft;
  Object.assign(server.replica, structuredClone(replica));
  Object.assign(draft.ensemble, structuredClone(ensemble));
  server.listener.maxClientCnxns = 0;
  server.admin.enabled = false;
  server.recordsAuthors = false;
  server.words.whitelist = '*';
  return {
    ...draft,
    dataDir: replica.dataDir,
    clientPort: 0,
    clientPortAddress: '127.0.0.1',
    minSessionTimeoutMs: replica.minSessionTimeoutMs,
    maxSessionTimeoutMs: replica.maxSessionTimeoutMs,
    initLimitTicks: draft.ensemble.initLimitTicks,
    syncLimitTicks: draft.ensemble.syncLimitTicks,
    quorumCnxnTimeoutMs: draft.ensemble.election.helloTimeoutMs,
  };
}

/**
 * Whether a key changes a part of a server that the kit lacks.
 *
 * @throws ConfigurationError for an unknown key or a list of members
 */
function needsServer(property: Property): boolean {
  const name = javaTrim(property.key);
  const refusal = (cause: string) =>
    new ConfigurationError(argumentsPlace, `Cannot start: ${cause}`);
  if (isMembershipKey(name))
    throw refusal(`${shownKey(name)} is set, but a test server lists its members; use --members`);
  const key = findKey(name);
  if (key === null) {
    const unknown = `${shownKey(name)} is an unknown key; see docs/reference/configuration.md`;
    throw refusal(misspeltKey(property)?.cause ?? unknown);
  }
  const [before, after] = [draftOf(defaultReplicaConfig), draftOf(defaultReplicaConfig)];
  try {
    key.apply(after, javaTrim(property.value), () => {});
  } catch (error) {
    throw error instanceof ValueError ? refusal(`${name} ${error.message}`) : error;
  }
  return !isDeepStrictEqual(serverPartsOf(before), serverPartsOf(after));
}

/** The settings that a server implements around the engine. */
function serverPartsOf(draft: ConfigurationDraft): unknown[] {
  const { replica, words: _answered, ...server } = draft.server;
  const { snapshot } = replica;
  return [
    server,
    [draft.dataDir, draft.dataLogDir, draft.dynamicConfigFile, draft.oraclePath],
    [draft.clientPortAddress, draft.secureClientPort, draft.secureClientPortAddress],
    [draft.standaloneEnabled, draft.peerType, replica.reconfigEnabled],
    [replica.connectionThrottle, replica.digestAuth.algorithm],
    [snapshot.purgeIntervalMs, snapshot.retainCount, snapshot.compression === 'snappy'],
  ];
}
