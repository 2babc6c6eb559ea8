import type { ConnectOptions, TlsOptions } from '@meerkat/client';
import { errorText } from '@meerkat/protocol';
import { CliError, invalidInvocation } from '@meerkat/shell';
import { adminOrigin, isLoopbackUrl } from '../admin/admin-origin.ts';
import {
  type AddressSource,
  firstSourceWith,
  lastSource,
  sourceInFile,
  sourceInOptions,
  sourceInVariables,
} from './address-sources.ts';
import { readAuthFile } from './auth-file.ts';
import { authFileKey, type Environment, findClientFile, readClientFile } from './client-file.ts';
import { clientOptionsOf } from './client-properties.ts';
import type { ConnectionOptions } from './connection-options.ts';
import { withKafkaKeys } from './kafka-properties.ts';
import { saslOptionsOf } from './sasl-properties.ts';
import { addressesOfService } from './this-member.ts';
import { checkUnknownProperties } from './unknown-properties.ts';
import { warnOnce } from './warn-once.ts';

/** The circumstances of a command. */
export interface ConnectionContext {
  /** Default: that of the process. */
  readonly environment?: Environment;
  /** The zoo.cfg that the command works on. */
  readonly memberFile?: string | undefined;
  /**
   * Java's `-Dkey=value`, for the commands that take them. They follow those of the environment.
   */
  readonly javaFlags?: readonly string[];
}

/** Returns the ensemble and the identity of a command. @throws CliError with exit code 2 */
export function findEnsemble(
  options: ConnectionOptions,
  context?: ConnectionContext,
): Promise<Connection> {
  return new Connection(options, context).withThisMember();
}

/**
 * The ensemble and the identity of a command. Addresses come from the first of these that has some:
 *
 * 1. the options `--server` and `--url`;
 * 2. the file of `--client-configuration`;
 * 3. `MEERKAT_SERVER` and `MEERKAT_ADMIN_URL`;
 * 4. the file of `findClientFile`;
 * 5. after `withThisMember`, the zoo.cfg of the service on this machine.
 *
 * A source that only seems to have some, such as a misspelt variable, ends the search with an
 * error.
 *
 * The identity is that of the file, together with `MEERKAT_AUTH`. That is no option, because other
 * users can see the command line. Failures are a `CliError` with exit code 2.
 */
export class Connection {
  /** The path of the `client.properties` in use. */
  readonly file: string | undefined;
  readonly #environment: Environment;
  readonly #properties: ReadonlyMap<string, string>;
  readonly #inFile: AddressSource;
  readonly #isFileEmpty: boolean;
  readonly #isFileNamed: boolean;
  readonly #sources: AddressSource[];
  #ofMember: AddressSource | undefined;

  constructor(options: ConnectionOptions, context: ConnectionContext = {}) {
    const { environment = process.env, memberFile, javaFlags } = context;
    const flags = new Map(javaFlags && systemProperties(environment, javaFlags));
    // A default file must not replace the identity that the flags name.
    const hasFlags = flags.has('zookeeper.client.secure');
    const named = options.clientConfiguration;
    this.file = named ?? (hasFlags ? undefined : findClientFile(environment, memberFile));
    const configured = this.file === undefined ? null : readClientFile(this.file);
    // As in Java, the file has precedence over the flags.
    this.#properties = withPlainBooleans(withKafkaKeys([...flags, ...(configured ?? [])]));
    checkUnknownProperties(this.#properties).forEach(warnOnce);
    this.#environment = environment;
    this.#inFile = sourceInFile(configured ?? new Map(), this.file ?? '');
    this.#sources = [
      sourceInOptions(options, flags.keys()),
      ...(named === undefined ? [] : [this.#inFile]),
      sourceInVariables(environment),
      this.#inFile,
      lastSource(configured ?? new Map(), this.file ?? ''),
    ];
    this.#isFileNamed = named !== undefined;
    this.#isFileEmpty = configured?.size === 0;
  }

  /** Adds the last source, for a member that has no `client.properties`. */
  async withThisMember(): Promise<this> {
    if (this.namedBy !== 'nothing') return this;
    const addresses = await addressesOfService(this.tls !== undefined);
    this.#ofMember = { ...addresses, mistakes: {} };
    this.#sources.push(this.#ofMember);
    return this;
  }

  /** Whether the addresses are those of the file, of an option or variable, or the defaults. */
  get namedBy(): 'file' | 'other' | 'nothing' {
    const source = this.#sources.find(({ server, url }) => server || url);
    if (source === undefined || source === this.#ofMember) return 'nothing';
    return source === this.#inFile ? 'file' : 'other';
  }

  /** The client addresses, with commas; undefined if nothing names some. */
  get server(): string | undefined {
    const server = firstSourceWith(['server'], this.#sources)?.server;
    // No refusal: deployments without TLS pass an empty file, as they do to zkCli.
    if (server === undefined && this.#isFileEmpty)
      warnOnce(`${this.file} has no keys, so the default server is on this machine`);
    return server;
  }

  /** Whether the admin servers are named, and not derived from the client addresses. */
  get hasAdminUrls(): boolean {
    return Boolean(firstSourceWith(['url', 'server'], this.#sources)?.url);
  }

  /** The stores and rules for TLS; undefined without TLS. */
  get tls(): TlsOptions | undefined {
    const { tls } = clientOptionsOf(this.#properties);
    return typeof tls === 'object' ? tls : undefined;
  }

  /** The credential in `MEERKAT_AUTH`, or else that of the file, for the file's own ensemble. */
  get auth(): string | undefined {
    const { MEERKAT_AUTH: given } = this.#environment;
    const path = this.#properties.get(authFileKey);
    if (given || !path) return given || undefined;
    const source = firstSourceWith(['server', 'url'], this.#sources);
    if (source !== this.#inFile && !this.#isFileNamed) return undefined;
    try {
      return readAuthFile(path, this.file ?? '');
    } catch (error) {
      const message = `Cannot read ${authFileKey} of ${this.file}: ${errorText(error)}`;
      throw new CliError(message, invalidInvocation);
    }
  }

  /** The options of `connect`: TLS, SASL and `auth`. */
  clientOptions(usesCredential = true): ConnectOptions {
    const client = { ...clientOptionsOf(this.#properties), ...saslOptionsOf(this.#properties) };
    const credential = usesCredential ? this.auth : undefined;
    if (credential === undefined) return client;
    const [, scheme, auth] = /^(\S+) (.+)$/s.exec(credential) ?? [];
    if (scheme !== undefined && auth !== undefined) return { ...client, auth: [{ scheme, auth }] };
    const message = "Cannot sign in: MEERKAT_AUTH has no scheme, expected 'digest user:password'.";
    throw new CliError(message, invalidInvocation);
  }

  /**
   * The origins of the admin servers to ask in turn.
   *
   * @param isForOneMember whether the question is about the asked member itself. That is the only
   * one that an option or `MEERKAT_ADMIN_URL` names, or else the one on this machine.
   */
  adminUrls(isForOneMember = false): string[] {
    const source = firstSourceWith(['url', 'server'], this.#sources);
    const urls = source?.url ? this.origins(source.url) : this.adminUrlsAt(source?.server ?? '');
    // `MEERKAT_SERVER` is exported for all commands, and may be a load balancer.
    const isOwnChoice = source === this.#sources[0] || (source !== this.#inFile && !!source?.url);
    const isNamed = urls.length === 1 && isOwnChoice;
    const chosen = isForOneMember && !isNamed ? urls.filter(isLoopbackUrl).slice(0, 1) : urls;
    // The admin port of an earlier `meerkat init` has no TLS.
    const first = chosen.length > 0 ? chosen : this.origins('127.0.0.1');
    const plain = first.filter(isLoopbackUrl).map((url) => url.replace('https:', 'http:'));
    return [...new Set([...first, ...(isOwnChoice && source?.url ? [] : plain)])];
  }

  /** The admin servers of members: from the same places in the lists of the file, or port 8080. */
  adminUrlsAt(servers: string): string[] {
    const [known, urls] = [itemsOf(this.#inFile.server), itemsOf(this.#inFile.url)];
    return itemsOf(servers.replace(/\/.*/, '')).flatMap((server) => {
      const url = known.length === urls.length ? urls[known.indexOf(server)] : undefined;
      return this.origins(url ?? server.replace(/:\d+$/, ''));
    });
  }

  /** Parses a list of admin servers. An address without a scheme has HTTPS if there is TLS. */
  origins(text: string): string[] {
    return itemsOf(text).map((item) => {
      const origin = adminOrigin(item, this.tls === undefined ? 'http' : 'https');
      if (origin !== undefined) return origin;
      const message = `Cannot connect: the admin server is "${item}", expected a host, host:port, or a URL with http or https.`;
      throw new CliError(message, invalidInvocation);
    });
  }
}

/** Returns the options of `connect` for `restore` and `undo`. */
export function connectOptionsOf(options: ConnectionOptions): ConnectOptions {
  return new Connection(options, { javaFlags: [] }).clientOptions();
}

const booleanKeys =
  /^zookeeper\.(client\.secure|sasl\.client|disableAutoWatchReset|ssl\.(hostnameVerification|crl|ocsp))$/;

/** Java ignores the case of `true` and `false`. A comment or quotes make another value. */
function withPlainBooleans(entries: ReadonlyMap<string, string>): Map<string, string> {
  const properties = new Map(entries);
  for (const [key, value] of properties) {
    if (!booleanKeys.test(key)) continue;
    if (/^(true|false|)$/i.test(value)) properties.set(key, value.toLowerCase());
    else
      warnOnce(`${key} is neither true nor false; write one of them, without quotes or a comment`);
  }
  return properties;
}

function itemsOf(list = ''): string[] {
  return list.split(',').flatMap((item) => item.trim() || []);
}

/** `zkCli.sh` reads the same variables. */
function systemProperties(environment: Environment, flags: readonly string[]): [string, string][] {
  const { CLIENT_JVMFLAGS = '', JVMFLAGS = '' } = environment;
  return [...`${CLIENT_JVMFLAGS} ${JVMFLAGS}`.split(/\s+/), ...flags].flatMap((flag) => {
    const [, key, value = ''] = /^-D([^=]+)=?(.*)$/s.exec(flag) ?? [];
    return key === undefined ? [] : [[key, value]];
  });
}
