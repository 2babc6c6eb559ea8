import type { Property } from '@meerkat/engine';
import { isSameDirectory } from '../base/same-directory.ts';
import { finishClientAddresses } from './client-addresses.ts';
import { type Defaults, systemPropertiesOf, withDefaults } from './defaults.ts';
import { withPathsInUse } from './garbled-paths.ts';
import { checkJavaFlags } from './java-flags.ts';
import { findKey, withoutPrefix } from './key-table.ts';
import { maskedConfiguration } from './masked-configuration.ts';
import {
  isMembershipKey,
  type MembershipLine,
  membershipLine,
  readMembership,
} from './membership.ts';
import {
  explainRefusal,
  isAscii,
  notAsciiText,
  pastedLineWarnings,
  shownKey,
  unknownKeyText,
} from './misread-keys.ts';
import { checkMisreadPaths } from './misread-paths.ts';
import { type PropertiesFile, readPropertiesFile } from './properties-file.ts';
import { peerTypeWarning, resolveEnsemble } from './resolve-ensemble.ts';
import { checkSwallowedSecrets } from './secret-keys.ts';
import { ConfigurationError, formatPlace, ValueError } from './settings/configuration-error.ts';
import { type ConfigurationDraft, emptyDraft } from './settings/draft.ts';
import { resolveRequiredSchemes } from './settings/sasl-settings.ts';
import type { ConfigurationNotice, ServerConfig } from './settings/server-config.ts';
import { unexpandedPathWarnings } from './unexpanded-paths.ts';
import { checkUnknownSecurityKeys } from './unknown-security-keys.ts';
import { escapeValue } from './values/escape-value.ts';
import { javaTrim } from './values/java-trim.ts';

/** A configuration with messages about it. */
export interface LoadedConfiguration {
  readonly config: ServerConfig;
  readonly notices: readonly ConfigurationNotice[];
}

/** `BinaryInputArchive.java`: the minimum of `jute.maxbuffer.extrasize`. */
const extraBytesMin = 1024;
const int32Max = 0x7fffffff;

/** The place of keys that come from the command line. */
export const argumentsPlace = { file: 'arguments', line: 0 } as const;

const seePage = 'see docs/reference/configuration.md';

/**
 * Reads a zoo.cfg.
 *
 * @param environment variables to search for Java's `-D` flags, which are reported but not applied
 * @param defaults values for the keys that the file does not set, as system properties are in Java
 * @param dataDir replaces that of the file, for a check of it on another machine
 * @throws ConfigurationError with the file, the line, the key, the value and the rule
 */
export function readConfigurationFile(
  path: string,
  environment: NodeJS.ProcessEnv = {},
  defaults: Defaults = {},
  dataDir?: string,
): LoadedConfiguration {
  const read = readPropertiesFile(path);
  const properties = read.properties.map((property) =>
    property.key === 'dataDir' ? { ...property, value: dataDir ?? property.value } : property,
  );
  // Otherwise the value in the file would pass for the garbled name of the new one.
  const replacement = dataDir === undefined ? '' : `\n\ndataDir=${escapeValue(dataDir)}`;
  const file = { path, properties, javaText: read.javaText + replacement };
  checkSwallowedSecrets(file);
  const warnings = unexpandedPathWarnings(withDefaults(file.properties, defaults), path);
  try {
    const { config, notices } = configurationOf(file, environment, defaults);
    return { config, notices: [...warnings.map(asWarning), ...notices] };
  } catch (error) {
    if (!(error instanceof ConfigurationError)) throw error;
    const refusal = explainRefusal(error, file);
    // Such a path may be the reason why myid or the dynamic file is missing.
    refusal.warnings.push(...warnings);
    throw refusal;
  }
}

function configurationOf(
  file: PropertiesFile,
  environment: NodeJS.ProcessEnv,
  defaults: Defaults,
): LoadedConfiguration {
  const { path } = file;
  const draft = emptyDraft();
  draft.server.file = path;
  const reading = new ConfigurationReader(draft, path);
  draft.server.maskedText = maskedConfiguration(file.properties);
  draft.server.sasl.properties = systemPropertiesOf(file.properties, defaults);
  const warnings = pastedLineWarnings(file);
  const properties = withPathsInUse(file, (warning) => warnings.push(warning));
  warnings.push(...checkMisreadPaths(file, properties));
  reading.applyAll(withDefaults(properties, defaults));
  reading.checkFlags(environment);
  if (draft.dynamicConfigFile !== null) reading.applyDynamicFile(draft.dynamicConfigFile);
  const membership = readMembership(reading.membershipLines, draft.standaloneEnabled, path);
  const ensemble = resolveEnsemble(draft, membership, path);
  const config = finishConfiguration(draft, path, warnings);
  warnings.push(...checkUnknownSecurityKeys(withDefaults(properties, defaults), config));
  const typeWarning = peerTypeWarning(draft, ensemble);
  warnings.push(...membership.warnings, ...(typeWarning === null ? [] : [typeWarning]));
  const notices = warnings.map(asWarning);
  const replica =
    ensemble === null ? config.replica : { ...config.replica, serverId: ensemble.myId, ensemble };
  return { config: { ...config, replica }, notices: [...notices, ...reading.notices()] };
}

/**
 * Reads the arguments of `meerkat server <port> <dataDir> [tickTime] [maxClientCnxns]`. As in
 * ZooKeeper, there is no limit per client address by default.
 *
 * @param environment see `readConfigurationFile`
 * @param defaults values for the keys that the arguments do not set
 * @throws ConfigurationError when an argument is invalid
 */
export function readConfigurationArguments(
  args: readonly string[],
  environment: NodeJS.ProcessEnv = {},
  defaults: Defaults = {},
): LoadedConfiguration {
  if (args.length < 2 || args.length > 4) {
    throw new ConfigurationError(
      argumentsPlace,
      `Cannot start with ${args.length} arguments; pass a configuration file, or <port> <dataDir> [tickTime] [maxClientCnxns]`,
    );
  }
  const draft = emptyDraft();
  const keys = ['clientPort', 'dataDir', 'tickTime', 'maxClientCnxns'];
  const given = args.map((value, at) => ({ key: keys[at] ?? '', value, line: 0 }));
  draft.server.sasl.properties = systemPropertiesOf([], defaults);
  return applyArguments(
    draft,
    withDefaults(given, { maxClientCnxns: '0', ...defaults }),
    environment,
  );
}

/**
 * Applies keys from the command line to a draft, and completes it.
 *
 * @param environment see `readConfigurationFile`
 * @throws ConfigurationError when a value is invalid
 */
export function applyArguments(
  draft: ConfigurationDraft,
  properties: readonly Property[],
  environment: NodeJS.ProcessEnv = {},
): LoadedConfiguration {
  const reading = new ConfigurationReader(draft, argumentsPlace.file);
  reading.applyAll(properties);
  reading.checkFlags(environment);
  const warnings = unexpandedPathWarnings(properties, argumentsPlace.file);
  const config = finishConfiguration(draft, argumentsPlace.file, warnings);
  warnings.push(...checkUnknownSecurityKeys(properties, config));
  return { config, notices: [...warnings.map(asWarning), ...reading.notices()] };
}

function asWarning(message: string): ConfigurationNotice {
  return { level: 'warn', message };
}

/** Applies settings to a draft and collects messages about them. */
class ConfigurationReader {
  readonly #draft: ConfigurationDraft;
  readonly #file: string;
  readonly #applied = new Set<string>();
  readonly #unknown: string[] = [];
  readonly #ignored: string[] = [];
  readonly #notYet: string[] = [];
  readonly #warnings: string[] = [];
  readonly membershipLines: MembershipLine[] = [];

  constructor(draft: ConfigurationDraft, file: string) {
    this.#draft = draft;
    this.#file = file;
  }

  applyAll(properties: readonly Property[]): void {
    const hasDynamicFile = properties.some(({ key }) => javaTrim(key) === 'dynamicConfigFile');
    // As in Java, only the last value of a key is read, so the others may be invalid.
    const last = new Map(properties.map((property) => [javaTrim(property.key), property]));
    for (const property of properties) {
      const key = javaTrim(property.key);
      if (!isMembershipKey(key) && last.get(key) !== property) {
        this.#warnings.push(
          `${this.#file}:${property.line}: ${shownKey(key)} is set again in line ${last.get(key)?.line}; the last value is used`,
        );
      } else if (!isMembershipKey(key)) {
        this.#apply(property);
      } else if (hasDynamicFile && key !== 'version') {
        throw new ConfigurationError(
          { file: this.#file, line: property.line },
          `Cannot read ${key}: members are not allowed here when dynamicConfigFile is set; move the line to that file`,
        );
      } else if (!hasDynamicFile) {
        this.membershipLines.push(membershipLine(property, this.#file));
      }
    }
  }

  /** Reads the file of `dynamicConfigFile`; its name may end with the version. */
  applyDynamicFile(file: string): void {
    const { properties } = readPropertiesFile(
      file,
      `it is the dynamicConfigFile of ${this.#file}: correct its name there, or create it with the server.N lines`,
    );
    for (const property of properties) {
      const key = javaTrim(property.key);
      if (!isAscii(key)) {
        const problem = `Cannot read the line: ${notAsciiText}`;
        throw new ConfigurationError({ file, line: property.line }, problem);
      }
      const isVersion = key === 'version';
      if (isVersion || !isMembershipKey(key)) {
        throw new ConfigurationError(
          { file, line: property.line },
          isVersion
            ? 'Cannot read the version: it is not allowed here, because the file name ends with it; remove the line'
            : `Cannot read ${key}: only server.N, group.N and weight.N are allowed here; move the line to ${this.#file}`,
        );
      }
      this.membershipLines.push(membershipLine(property, file));
    }
    // Without its list of members, a member would start as a standalone server with old data.
    if (!properties.some(({ key }) => javaTrim(key).startsWith('server.'))) {
      throw new ConfigurationError(
        { file, line: 0 },
        `Cannot find the members: this file has no server.N line; add the lines, or remove dynamicConfigFile from ${this.#file}`,
      );
    }
    const version = /\.([0-9a-fA-F]+)$/.exec(file)?.[1];
    if (version !== undefined) {
      this.membershipLines.push({ key: 'version', value: version, place: { file, line: 0 } });
    }
  }

  /** Reports Java's flags for keys that were not applied. In Java too, zoo.cfg overrides a flag. */
  checkFlags(environment: NodeJS.ProcessEnv): void {
    const isMissing = (name: string): boolean =>
      findKey(name)?.support === 'supported' && !this.#applied.has(withoutPrefix(name));
    const { file } = this.#draft.server;
    this.#warnings.push(...checkJavaFlags({ file, environment, isMissing }));
  }

  /** All collected messages, with one line for each kind of key without effect. */
  notices(): readonly ConfigurationNotice[] {
    const notices: ConfigurationNotice[] = [];
    const addKeys = (level: 'info' | 'warn', text: string, keys: readonly string[]): void => {
      if (keys.length > 0) notices.push({ level, message: `${text}: ${keys.join(', ')}` });
    };
    for (const message of this.#warnings) notices.push({ level: 'warn', message });
    addKeys('warn', 'unknown configuration keys, check their spelling', this.#unknown);
    addKeys('warn', `configuration keys that are not supported yet, ${seePage}`, this.#notYet);
    addKeys('info', 'ignored configuration keys', this.#ignored);
    return notices;
  }

  #apply(property: Property): void {
    const name = javaTrim(property.key);
    const value = javaTrim(property.value);
    const key = findKey(name);
    if (key === null) {
      this.#unknown.push(unknownKeyText(property));
      return;
    }
    if (value !== '') this.#applied.add(withoutPrefix(name));
    if (key.support === 'notYet') this.#notYet.push(shownKey(name));
    if (key.support === 'ignored') this.#ignored.push(`${shownKey(name)} (${key.description})`);
    try {
      key.apply(this.#draft, value, (warning) => {
        const place = formatPlace({ file: this.#file, line: property.line });
        this.#warnings.push(`${place}: ${name} ${warning}`);
      });
    } catch (error) {
      if (!(error instanceof ValueError)) throw error;
      throw new ConfigurationError(
        { file: this.#file, line: property.line },
        `Cannot start: ${name} ${error.message}`,
      );
    }
  }
}

/**
 * Checks required keys and computes the values that depend on several keys.
 *
 * @param warnings receives a message for each value that is changed because of another
 */
function finishConfiguration(
  draft: ConfigurationDraft,
  file: string,
  warnings: string[],
): ServerConfig {
  const fail = (problem: string, missingKey?: string): never => {
    throw new ConfigurationError({ file, line: 0 }, problem, missingKey);
  };
  const { server } = draft;
  const { replica } = server;
  if (draft.dataDir === null || draft.dataDir === '') {
    return fail(
      'Cannot start without dataDir; add a line like dataDir=/var/lib/zookeeper',
      'dataDir',
    );
  }
  finishClientAddresses(draft, { file, line: 0 });
  replica.access.x509Enabled ||= server.clientTls.keyStore.location !== null;
  replica.dataDir = draft.dataDir;
  // One directory gets one spelling, so all other code compares the two paths as texts.
  const logDir = draft.dataLogDir ?? draft.dataDir;
  replica.dataLogDir = isSameDirectory(logDir, draft.dataDir) ? draft.dataDir : logDir;
  const { tickTimeMs } = replica;
  replica.minSessionTimeoutMs = valueOr(draft.minSessionTimeoutMs, 2 * tickTimeMs);
  replica.maxSessionTimeoutMs = valueOr(draft.maxSessionTimeoutMs, 20 * tickTimeMs);
  if (replica.minSessionTimeoutMs > replica.maxSessionTimeoutMs) {
    fail(
      `Cannot start: minSessionTimeout is ${replica.minSessionTimeoutMs} ms, expected at most maxSessionTimeout, which is ${replica.maxSessionTimeoutMs} ms; the defaults are 2 and 20 ticks`,
    );
  }
  Object.assign(replica.access, resolveRequiredSchemes(draft.enforcement, fail));
  scaleThrottle(replica.connectionThrottle, (warning) => warnings.push(`${file}: ${warning}`));
  // The protocol has 32 bits for a timeout.
  if (replica.maxSessionTimeoutMs > int32Max) {
    fail(
      `Cannot start: maxSessionTimeout is ${replica.maxSessionTimeoutMs} ms, expected at most ${int32Max}; set it, or reduce tickTime`,
    );
  }
  const frameBytesMax = replica.limits.frameBytesMax;
  const extraBytes = Math.max(extraBytesMin, valueOr(draft.maxBufferExtraBytes, frameBytesMax));
  replica.limits.extraBytesMax = Math.min(extraBytes, int32Max - frameBytesMax);
  // A single reply of the maximum length must not make its client a slow one.
  const { responseBytesMax, unsentBytesMax, keeperReadBytesMax } = replica.limits;
  replica.limits.unsentBytesMax = Math.max(unsentBytesMax, 2 * responseBytesMax);
  replica.limits.keeperReadBytesMax = Math.max(keeperReadBytesMax, responseBytesMax);
  return server;
}

/** Applies the weights of sessions to the size of the token bucket (`BlueThrottle.java`). */
function scaleThrottle(
  throttle: ConfigurationDraft['server']['replica']['connectionThrottle'],
  warn: (warning: string) => void,
): void {
  const min = throttle.localSessionWeight;
  for (const kind of ['global', 'renew'] as const) {
    const weight = throttle[`${kind}SessionWeight`];
    if (weight >= min) continue;
    warn(
      `connection_throttle_${kind}_session_weight is ${weight}, expected at least the weight of a local session; ${min} is used`,
    );
    throttle[`${kind}SessionWeight`] = min;
  }
  if (!throttle.weightEnabled) return;
  throttle.tokens *= throttle.globalSessionWeight;
  throttle.fillCount *= throttle.globalSessionWeight;
}

function valueOr(value: number, fallback: number): number {
  return value === -1 ? fallback : value;
}
