import { bracketed, hostAsJavaPrintsIt } from './host-text.ts';

/** Whether a member votes. */
export type LearnerType = 'participant' | 'observer';

/** An address of a member for other members. */
export interface MemberAddress {
  readonly host: string;
  /** The port for learners. */
  readonly quorumPort: number;
  /** The port for votes. */
  readonly electionPort: number;
}

/** The address of a member for clients. */
export interface ClientAddress {
  /** `0.0.0.0` when only a port was given. */
  readonly host: string;
  readonly port: number;
}

/** A member of an ensemble: a `server.N` line (`QuorumPeer.QuorumServer`). */
export interface QuorumMember {
  /** The N of `server.N`: 0 or more. */
  readonly id: number;
  readonly type: LearnerType;
  /** At least one. */
  readonly addresses: readonly MemberAddress[];
  readonly client: ClientAddress | null;
  readonly secureClient: ClientAddress | null;
}

/** The text of an ensemble's configuration is invalid. The message says how to correct it. */
export class QuorumConfigError extends Error {
  override readonly name: string = 'QuorumConfigError';
}

/**
 * Parses the value of a `server.N` line:
 * `host:quorumPort:electionPort[:type][|host2:…][;[clientHost:]clientPort][;[host:]securePort]`.
 *
 * @throws QuorumConfigError
 */
export function parseMember(id: number, text: string): QuorumMember {
  const key = `server.${id}`;
  const [servers = '', client = '', secureClient = '', ...rest] = splitAsJava(text, ';');
  const addresses: MemberAddress[] = [];
  const types = new Set<LearnerType>();
  for (const server of splitAsJava(servers, '|')) {
    const parts = partsOf(server.trim());
    const [host = '', quorumPort, electionPort, type] = parts;
    if (parts.length < 3 || parts.length > 4 || rest.length > 0) {
      throw new QuorumConfigError(
        `Cannot read the configuration: ${key} is "${text}", expected host:2888:3888`,
      );
    }
    addresses.push({
      host: hostOf(host, key),
      quorumPort: portOf(quorumPort, key, text),
      electionPort: portOf(electionPort, key, text),
    });
    if (type !== undefined) types.add(learnerTypeOf(type, key));
  }
  checkAddresses(addresses, types, key);
  return {
    id,
    type: types.values().next().value ?? 'participant',
    addresses,
    client: clientAddressOf(client, key),
    secureClient: clientAddressOf(secureClient, key),
  };
}

/** Formats the value of a `server.N` line like Java (`QuorumServer.toString`). */
export function formatMember(member: QuorumMember): string {
  const byHost = [...member.addresses].sort((a, b) => compareText(a.host, b.host));
  const servers = byHost
    .map((a) => `${bracketed(a.host)}:${a.quorumPort}:${a.electionPort}`)
    .join('|');
  const client = member.client === null ? '' : `;${formatClient(member.client)}`;
  const before = member.client === null ? ';;' : ';';
  const secure = member.secureClient === null ? '' : before + formatClient(member.secureClient);
  return `${servers}:${member.type}${client}${secure}`;
}

/** Whether two members are equal, apart from the order of their addresses. */
export function isSameMember(a: QuorumMember, b: QuorumMember): boolean {
  return a.id === b.id && formatMember(a) === formatMember(b);
}

function checkAddresses(
  addresses: readonly MemberAddress[],
  types: ReadonlySet<LearnerType>,
  key: string,
): void {
  if (addresses.length === 0) {
    throw new QuorumConfigError(
      `Cannot read the configuration: ${key} has no address, expected host:2888:3888`,
    );
  }
  const twice = addresses.find(({ quorumPort, electionPort }) => quorumPort === electionPort);
  if (twice !== undefined) {
    throw new QuorumConfigError(
      `Cannot read the configuration: ${key} uses port ${twice.quorumPort} twice, expected different quorum and election ports`,
    );
  }
  if (types.size > 1) {
    throw new QuorumConfigError(
      `Cannot read the configuration: the roles of ${key} are ${[...types].join(' and ')}, expected the same for each address`,
    );
  }
}

function clientAddressOf(text: string, key: string): ClientAddress | null {
  if (text.trim() === '') return null;
  const parts = partsOf(text.trim());
  const port = Number(parts.at(-1));
  if (parts.length > 2 || !isPort(parts.at(-1) ?? '')) {
    throw new QuorumConfigError(
      `Cannot read the configuration: the client address of ${key} is "${text}", expected ;2181 or ;host:2181`,
    );
  }
  return { host: parts.length === 2 ? hostOf(parts[0] ?? '', key) : '0.0.0.0', port };
}

function formatClient({ host, port }: ClientAddress): string {
  return `${bracketed(host)}:${port}`;
}

/** Splits at colons outside of brackets (`ConfigUtils.getHostAndPort`). */
function partsOf(text: string): string[] {
  const bracket = /^\[([^\]]*)\](?::(.*))?$/.exec(text);
  if (bracket === null) return splitAsJava(text, ':');
  const ports = splitAsJava(bracket[2] ?? '', ':');
  return [bracket[1] ?? '', ...ports];
}

/** For Java, an empty host is this machine (`InetAddress.getByName`). */
function hostOf(text: string, key: string): string {
  // Members save and send the list without escapes, and could not read such a host again.
  if (/[\n\r\\[\]]/.test(text)) {
    throw new QuorumConfigError(
      `Cannot read the configuration: a host of ${key} is ${JSON.stringify(text)}, expected a name or an address`,
    );
  }
  return text === '' ? 'localhost' : hostAsJavaPrintsIt(text);
}

/** Splits like `String.split`: without empty parts at the end, unless there are no others. */
function splitAsJava(text: string, separator: string): string[] {
  const parts = text.split(separator);
  while (text !== '' && parts.at(-1) === '') parts.pop();
  return parts;
}

function portOf(text: string | undefined, key: string, value: string): number {
  if (text !== undefined && isPort(text.trim())) return Number(text);
  throw new QuorumConfigError(
    `Cannot read the configuration: the port of ${key} is "${text ?? ''}" in "${value}", expected host:2888:3888`,
  );
}

function isPort(text: string): boolean {
  return /^\+?\d{1,9}$/.test(text) && Number(text) <= 65_535;
}

function learnerTypeOf(text: string, key: string): LearnerType {
  const type = text.trim().toLowerCase();
  if (type === 'participant' || type === 'observer') return type;
  throw new QuorumConfigError(
    `Cannot read the configuration: the role of ${key} is "${text}", expected participant or observer`,
  );
}

function compareText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
