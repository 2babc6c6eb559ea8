import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, extname } from 'node:path';
import type { EnsembleConfig, Oracle, QuorumConfig, QuorumMember } from '@meerkat/engine';
import { FileContentError, fileLimits, readText } from '@meerkat/protocol/node';
import { applyOwnClientAddress, applyStandaloneClientAddress } from './client-addresses.ts';
import { type Membership, toQuorumConfig } from './membership.ts';
import { findMyId, readMyId } from './my-id.ts';
import { readPropertiesFile } from './properties-file.ts';
import { ConfigurationError } from './settings/configuration-error.ts';
import type { ConfigurationDraft } from './settings/draft.ts';
import { javaTrim } from './values/java-trim.ts';

/** Suffixes of the files that reconfigurations write beside zoo.cfg (`QuorumPeerConfig.java`). */
const dynamicSuffix = '.dynamic';
const proposedSuffix = '.dynamic.next';

/**
 * Completes the configuration of a member with its id, its own `server.N` line and required limits.
 *
 * @returns null for a standalone server
 * @throws ConfigurationError when a setting is missing or contradicts another one
 */
export function resolveEnsemble(
  draft: ConfigurationDraft,
  membership: Membership,
  file: string,
): EnsembleConfig | null {
  if (!membership.isEnsemble) {
    applyStandaloneClientAddress(draft, membership.config);
    return null;
  }
  const dataDir = draft.dataDir ?? '';
  if (dataDir === '') return null;
  const { members } = membership.config;
  const { replica } = draft.server;
  const settings = ensembleSettingsOf(draft, file);
  const { reconfigEnabled } = replica;
  const proposed = reconfigEnabled ? proposedMembers(draft, file) : null;
  // A member that is being added is only in the proposed configuration, whose quorum may need it.
  const known = new Map([...(proposed?.members ?? []), ...members]);
  const hasVersions = reconfigEnabled && draft.dynamicConfigFile !== null;
  const id = hasVersions ? findMyId(dataDir) : null;
  const removedSelf =
    id === null || known.has(id) ? null : lastLineOf(id, file, membership.config.version);
  if (removedSelf !== null) known.set(removedSelf.id, removedSelf);
  const myId = readMyId(dataDir, known, replica.extendedTypesEnabled);
  const own = known.get(myId) as QuorumMember;
  applyOwnClientAddress(draft, own, membership.place);
  return {
    ...settings,
    myId,
    members: membership.config,
    proposedMembers: proposed,
    removedSelf,
    oracle: draft.oraclePath === null ? null : new OracleFile(draft.oraclePath),
    standaloneEnabled: draft.standaloneEnabled,
    dynamicFile: reconfigEnabled ? file + dynamicSuffix : null,
  };
}

/**
 * The settings of an ensemble that depend neither on its members nor on files.
 *
 * @throws ConfigurationError when a required limit is missing
 */
export function ensembleSettingsOf(
  draft: ConfigurationDraft,
  file: string,
): Omit<EnsembleConfig, 'myId' | 'members'> {
  const { ensemble, quorumCnxnTimeoutMs } = draft;
  const initLimitTicks = requireTicks(draft.initLimitTicks, 'initLimit', 10, file);
  const syncLimitTicks = requireTicks(draft.syncLimitTicks, 'syncLimit', 5, file);
  const syncLimitMs = draft.server.replica.tickTimeMs * syncLimitTicks;
  const helloTimeoutMs = quorumCnxnTimeoutMs === -1 ? syncLimitMs : quorumCnxnTimeoutMs;
  return {
    ...ensemble,
    initLimitTicks,
    syncLimitTicks,
    observerLogs: draft.observerLogs ?? ensemble.observerLogs,
    election: { ...ensemble.election, helloTimeoutMs },
  };
}

/**
 * The warning about a `peerType` that differs from the member's own line; null when there is none.
 */
export function peerTypeWarning(
  draft: ConfigurationDraft,
  ensemble: EnsembleConfig | null,
): string | null {
  const { peerType } = draft;
  const type = ensemble?.members.members.get(ensemble.myId)?.type ?? null;
  if (ensemble === null || peerType === null || peerType === type) return null;
  return `peerType is ${peerType}, but server.${ensemble.myId} is a ${type}; the server.${ensemble.myId} line is used`;
}

function requireTicks(value: number | null, key: string, usual: number, file: string): number {
  if (value !== null) return value;
  throw new ConfigurationError(
    { file, line: 0 },
    `Cannot start an ensemble without ${key}; add a line like ${key}=${usual} (in ticks)`,
    key,
  );
}

/** The configuration that was proposed last and may be active on other members. */
function proposedMembers(draft: ConfigurationDraft, file: string): QuorumConfig | null {
  const path = file + proposedSuffix;
  return draft.dynamicConfigFile === null || !existsSync(path) ? null : readMembers(path);
}

/** Returns a member's line in the newest stored configuration before `version` that has one. */
function lastLineOf(id: number, file: string, version: number): QuorumMember | null {
  const prefix = `${file}${dynamicSuffix}.`;
  const versions = readdirSync(dirname(file))
    .filter((name) => name.startsWith(basename(prefix)) && /\.dynamic\.[\da-f]+$/.test(name))
    .map((name) => Number.parseInt(extname(name).slice(1), 16));
  for (const earlier of versions.filter((each) => each < version).sort((a, b) => b - a)) {
    try {
      const line = readMembers(prefix + earlier.toString(16)).members.get(id);
      if (line !== undefined) return line;
    } catch (error) {
      // An outdated file is no reason to refuse the start.
      if (!(error instanceof ConfigurationError)) throw error;
    }
  }
  return null;
}

function readMembers(path: string): QuorumConfig {
  const values = new Map<string, string>();
  for (const { key, value } of readPropertiesFile(path).properties)
    values.set(javaTrim(key), javaTrim(value));
  return toQuorumConfig(values, { file: path, line: 0 });
}

/** Reads the file of `oraclePath` for each question (`QuorumOracleMaj.askOracle`). */
class OracleFile implements Oracle {
  readonly #path: string;

  /** @throws ConfigurationError if the file exists, but could never say yes in its encoding */
  constructor(path: string) {
    this.#path = path;
    try {
      readText(path, fileLimits.valueBytesMax);
    } catch (error) {
      if (!(error instanceof FileContentError)) return;
      const problem = `Cannot read the oracle: ${error.message}`;
      throw new ConfigurationError({ file: path, line: 0 }, problem);
    }
  }

  /** Whether the first character of the file is `1`; false when it cannot be read. */
  isChosen(): boolean {
    try {
      return readText(this.#path, fileLimits.valueBytesMax).startsWith('1');
    } catch {
      return false;
    }
  }
}
