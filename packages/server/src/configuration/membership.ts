import {
  type MemberAddress,
  type Property,
  parseMember,
  type QuorumConfig,
  QuorumConfigError,
  type QuorumMember,
  quorumConfigOf,
  votersOf,
} from '@meerkat/engine';
import {
  ConfigurationError,
  quoteValue,
  type SettingPlace,
} from './settings/configuration-error.ts';
import { javaTrim } from './values/java-trim.ts';

/** A line that describes members, with its position. */
export interface MembershipLine {
  readonly key: string;
  readonly value: string;
  readonly place: SettingPlace;
}

/** The members of the configuration; none when there are no lines. */
export interface Membership {
  readonly config: QuorumConfig;
  /** Whether the members form an ensemble; otherwise the server is standalone. */
  readonly isEnsemble: boolean;
  /** The first line, or the file when there is none. */
  readonly place: SettingPlace;
  /** Messages about questionable settings. */
  readonly warnings: readonly string[];
}

/** Whether `readMembership` reads this key. */
export function isMembershipKey(key: string): boolean {
  return /^(server\.(?!realm$|principal$)|group|weight)/.test(key) || key === 'version';
}

/** Converts a property of `file`. */
export function membershipLine({ key, value, line }: Property, file: string): MembershipLine {
  return { key: javaTrim(key), value: javaTrim(value), place: { file, line } };
}

/**
 * Reads `server.N`, `group.N`, `weight.N` and `version`. More than one voter makes an ensemble, and
 * a single one when `standaloneEnabled` is false (`QuorumPeerConfig.isDistributed`).
 *
 * @param file the position of errors when there are no lines
 * @throws ConfigurationError when a line is invalid, or when ZooKeeper would not start with them
 */
export function readMembership(
  lines: readonly MembershipLine[],
  standaloneEnabled: boolean,
  file: string,
): Membership {
  const warnings: string[] = [];
  const values = new Map<string, string>();
  for (const line of lines) {
    const { key, value, place } = line;
    if (key.startsWith('server.')) requireMember(key, value, place);
    if (values.has(key)) {
      requireUniqueMember(line, lines);
      warnings.push(`${key} occurs twice in ${place.file}; the last line is used`);
    }
    values.set(key, value);
  }
  const place = lines[0]?.place ?? { file, line: 0 };
  const config = toQuorumConfig(values, place);
  requireDifferentAddresses(config, place);
  const voters = votersOf(config).length;
  const observers = config.members.size - voters;
  requireVoters(voters, observers, standaloneEnabled, place);
  const isEnsemble = voters > 1 || !standaloneEnabled;
  if (isEnsemble && voters <= 2) {
    warnings.push(
      `with ${voters} voting server${voters === 1 ? '' : 's'}, the ensemble stops when one fails; three tolerate one failure`,
    );
  } else if (isEnsemble && voters % 2 === 0) {
    warnings.push(`${voters} voting servers tolerate no more failures than ${voters - 1}`);
  }
  return { config, isEnsemble, place, warnings };
}

/** Like `quorumConfigOf`, with the position in the error. */
export function toQuorumConfig(
  values: ReadonlyMap<string, string>,
  place: SettingPlace,
): QuorumConfig {
  try {
    return quorumConfigOf(values);
  } catch (error) {
    if (error instanceof QuorumConfigError) throw new ConfigurationError(place, error.message);
    throw error;
  }
}

/** Checks a single line, so that the error has its position. */
function requireMember(key: string, value: string, place: SettingPlace): void {
  const idText = key.slice(key.lastIndexOf('.') + 1);
  if (!/^\d{1,15}$/.test(idText)) {
    throw new ConfigurationError(
      place,
      `Cannot read the member ${key}: its number is ${quoteValue(idText)}, expected a whole number as in server.1=host:2888:3888`,
    );
  }
  try {
    parseMember(Number(idText), value);
  } catch (error) {
    if (error instanceof QuorumConfigError) throw new ConfigurationError(place, error.message);
    throw error;
  }
}

/** Refuses different lines with one number, as after copying a line: one member would be lost. */
function requireUniqueMember(line: MembershipLine, lines: readonly MembershipLine[]): void {
  const { key, value, place } = line;
  const other = lines.find((each) => each.key === key && each.value !== value);
  if (other === undefined || !key.startsWith('server.')) return;
  throw new ConfigurationError(
    place,
    `Cannot have two members ${key}: line ${other.place.line} has ${other.value}, and this line has ${value}; change the number of one, or remove it`,
  );
}

function requireVoters(
  voters: number,
  observers: number,
  standaloneEnabled: boolean,
  place: SettingPlace,
): void {
  if (voters === 0 && observers > 0) {
    throw new ConfigurationError(
      place,
      'Cannot start observers without participants; add the server.N lines of the voting servers',
    );
  }
  if (voters === 1 && observers > 0 && standaloneEnabled) {
    throw new ConfigurationError(
      place,
      'Cannot start observers of a standalone server; set standaloneEnabled=false, or add voting servers',
    );
  }
  if (voters === 0 && !standaloneEnabled) {
    throw new ConfigurationError(
      place,
      'Cannot start with standaloneEnabled=false and no server.N lines; add them, or remove the key',
    );
  }
}

/** Refuses two members at one address, as after copying a line. */
function requireDifferentAddresses(config: QuorumConfig, place: SettingPlace): void {
  const seen = new Map<string, number>();
  for (const { id, addresses } of config.members.values()) {
    for (const address of addresses.flatMap(endpointsOf)) {
      const other = seen.get(address);
      if (other !== undefined && other !== id) {
        throw new ConfigurationError(
          place,
          `Cannot have two members at one address: server.${other} and server.${id} both use ${address}; correct one of the lines`,
        );
      }
      seen.set(address, id);
    }
  }
}

function endpointsOf({ host, quorumPort, electionPort }: MemberAddress): readonly string[] {
  return [`${host}:${quorumPort}`, `${host}:${electionPort}`];
}

/** Formats the ids of all members in ascending order. */
export function formatMemberIds(members: ReadonlyMap<number, QuorumMember>): string {
  return [...members.keys()].sort((a, b) => a - b).join(', ');
}
