import { type ConnectOptions, type TlsOptions, tlsDialerOf } from '@meerkat/client';
import { errorText } from '@meerkat/protocol';
import { fileLimits } from '@meerkat/protocol/node';
import { CliError, invalidInvocation } from '@meerkat/shell';
import { adminOrigin, isLoopbackUrl } from '../admin/admin-origin.ts';
import { ownAdminUrl } from '../admin/own-servers.ts';
import { type Dial, dialPlain } from '../base/dial.ts';
import { readNamedText } from '../base/read-text.ts';
import {
  type AddressSource,
  firstSourceWith,
  itemsOf,
  lastSource,
  sourceInFile,
  sourceInOptions,
  sourceInVariables,
} from './address-sources.ts';
import {
  authFileKey,
  type Environment,
  findClientFile,
  folderOfFile,
  readClientFile,
  superuserFile,
  unusedFileHere,
} from './client-file.ts';
import { clientOptionsOf } from './client-properties.ts';
import { withKafkaKeys } from './kafka-properties.ts';
import { NamedFiles } from './named-files.ts';
import { saslOptionsOf } from './sasl-properties.ts';
import type { TargetOptions } from './target-options.ts';
import { checkUnknownProperties } from './unknown-properties.ts';
import { warnOnce } from './warn-once.ts';

/** The circumstances of a command. */
export interface TargetContext {
  /** Default: that of the process. */
  readonly environment?: Environment;
  /** The zoo.cfg that the command works on. */
  readonly memberFile?: string | undefined;
  /**
   * Java's `-Dkey=value`, for the commands that take them. They follow those of the environment.
   */
  readonly javaFlags?: readonly string[];
}

/**
 * The ensemble and the identity that options, variables and a `client.properties` name. Commands
 * get it from `findTarget`, which adds the member on this machine.
 *
 * A source that only seems to have addresses, such as a misspelt variable, ends the search with an
 * error. The identity is that of the file, together with `MEERKAT_AUTH`. That is no option, because
 * other users can see the command line. Failures are a `CliError` with exit code 2.
 */
export class Target {
  /** The path of the `client.properties` in use. */
  readonly file: string | undefined;
  /** In their order. Those without addresses may have a mistake. */
  readonly sources: AddressSource[];
  /** The zoo.cfg of the member on this machine, if it names the ensemble. `findTarget` sets it. */
  memberFile: string | undefined;
  /** Opens the files that the properties name. */
  readonly files: NamedFiles;
  readonly #namedFolder: string | undefined;
  readonly #searchesFile: boolean;
  readonly #environment: Environment;
  readonly #properties: ReadonlyMap<string, string>;
  readonly #inFile: AddressSource;
  readonly #isFileEmpty: boolean;

  constructor(options: TargetOptions, context: TargetContext = {}) {
    const { environment = process.env, memberFile, javaFlags } = context;
    const { clientConfiguration, folder } = options;
    const flags = new Map(javaFlags && systemProperties(environment, javaFlags));
    // A default file must not replace the identity that the flags name.
    const hasFlags = flags.has('zookeeper.client.secure');
    const ofFolder = folder === undefined ? undefined : superuserFile(folder);
    const named = clientConfiguration ?? ofFolder;
    // The identity of a folder is never that of a variable or a default file.
    const needsFile = named === undefined && folder === undefined && !hasFlags;
    this.file = needsFile ? findClientFile(environment, memberFile) : named;
    this.#searchesFile = needsFile && environment.MEERKAT_CLIENT_CONFIGURATION === undefined;
    this.#namedFolder = folder;
    const { file = '' } = this;
    const configured = this.file === undefined ? new Map() : readClientFile(file);
    this.files = new NamedFiles(this.file, configured.values());
    // As in Java, the file has precedence over the flags.
    this.#properties = withPlainBooleans(withKafkaKeys([...flags, ...configured]));
    checkUnknownProperties(this.#properties).forEach(warnOnce);
    this.#environment = environment;
    this.#isFileEmpty = file !== '' && configured.size === 0;
    const isExported = needsFile && Boolean(environment.MEERKAT_CLIENT_CONFIGURATION);
    const rank = named !== undefined ? 'option' : isExported ? 'variable' : 'found';
    const name = isExported ? `MEERKAT_CLIENT_CONFIGURATION=${file}` : file;
    const inFolder = { rank: 'option', name: `the folder ${folder}` } as const;
    const origin = named !== undefined && named === ofFolder ? inFolder : ({ rank, name } as const);
    this.#inFile = sourceInFile(configured, file, origin);
    this.sources = [
      sourceInOptions(options, flags.keys()),
      ...(named === undefined ? [] : [this.#inFile]),
      ...(ofFolder && ofFolder !== named
        ? [sourceInFile(readClientFile(ofFolder), ofFolder, inFolder)]
        : []),
      ...(folder === undefined ? [] : [{ ...inFolder, mistakes: { server: noAddresses(folder) } }]),
      sourceInVariables(environment),
      ...(named === undefined ? [this.#inFile] : []),
      lastSource(configured, file),
    ];
  }

  /** The source that names the ensemble: the first one with addresses. */
  get source(): AddressSource | undefined {
    return this.sources.find(({ server, url }) => server || url);
  }

  /** The ensemble folder that an option names, or else the one whose file names the ensemble. */
  get folder(): string | undefined {
    const file = this.source?.file;
    return this.#namedFolder ?? (file && folderOfFile(file));
  }

  /** The variables without which the same options would name another ensemble. */
  get variables(): Environment {
    if (this.source?.rank === 'option') return {};
    const { MEERKAT_SERVER, MEERKAT_ADMIN_URL, MEERKAT_CLIENT_CONFIGURATION } = this.#environment;
    return { MEERKAT_SERVER, MEERKAT_ADMIN_URL, MEERKAT_CLIENT_CONFIGURATION };
  }

  /**
   * Refuses the defaults beside a `client.properties`. The working directory is no source, but a
   * user there may mean that file, and the command would reach another ensemble.
   */
  refuseFileHere(): void {
    if (!this.#searchesFile || (this.source?.rank ?? 'found') !== 'found') return;
    const here = unusedFileHere(this.file);
    if (here === undefined) return;
    throw new CliError(
      `Cannot tell which ensemble is meant: ${here} in the working directory has addresses, but counts only if it is named. Pass --client-configuration ${here}, or name another ensemble.`,
      invalidInvocation,
    );
  }

  /** The client addresses, with commas; undefined if nothing names some. */
  get server(): string | undefined {
    const server = firstSourceWith(['server'], this.sources)?.server;
    // No refusal: deployments without TLS pass an empty file, as they do to zkCli.
    if (server === undefined && this.#isFileEmpty)
      warnOnce(`${this.file} has no keys, so the default server is on this machine`);
    return server;
  }

  /** Whether the admin servers are named, and not derived from the client addresses. */
  get hasAdminUrls(): boolean {
    return Boolean(firstSourceWith(['url', 'server'], this.sources)?.url);
  }

  /** The stores and rules for TLS; undefined without TLS. */
  get tls(): TlsOptions | undefined {
    const { tls } = clientOptionsOf(this.#properties, this.files);
    return typeof tls === 'object' ? tls : undefined;
  }

  /** Returns the way to open a socket to a member. @throws Error if the stores are unusable */
  async dial(): Promise<Dial> {
    const { tls } = this;
    return tls === undefined ? dialPlain : await tlsDialerOf(tls);
  }

  /** The credential in `MEERKAT_AUTH`, or else that of the file, for the file's own ensemble. */
  get auth(): string | undefined {
    const { MEERKAT_AUTH: given } = this.#environment;
    const path = this.#properties.get(authFileKey);
    if (given || !path) return given || undefined;
    const source = firstSourceWith(['server', 'url'], this.sources);
    if (source !== this.#inFile && this.#inFile.rank !== 'option') return undefined;
    try {
      return this.files.read(path, () => readNamedText(path, fileLimits.valueBytesMax)).trim();
    } catch (error) {
      const message = `Cannot read ${authFileKey} of ${this.file}: ${errorText(error)}`;
      throw new CliError(message, invalidInvocation);
    }
  }

  /** The options of `connect`: TLS, SASL and `auth`. */
  clientOptions(usesCredential = true): ConnectOptions {
    const client = {
      ...clientOptionsOf(this.#properties, this.files),
      ...saslOptionsOf(this.#properties, this.files),
    };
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
    const source = firstSourceWith(['url', 'server'], this.sources);
    const urls = source?.url ? this.origins(source.url) : this.adminUrlsAt(source?.server ?? '');
    // `MEERKAT_SERVER` is exported for all commands, and may be a load balancer.
    const isOwnChoice = source === this.sources[0] || (source?.file === undefined && !!source?.url);
    const isNamed = urls.length === 1 && isOwnChoice;
    const chosen = isForOneMember && !isNamed ? urls.filter(isLoopbackUrl).slice(0, 1) : urls;
    // The admin port of an earlier `meerkat init` has no TLS.
    const first =
      chosen.length > 0 ? chosen : this.origins(ownAdminUrl('localhost') ?? '127.0.0.1');
    const plain = first.filter(isLoopbackUrl).map((url) => url.replace('https:', 'http:'));
    return [...new Set([...first, ...(isOwnChoice && source?.url ? [] : plain)])];
  }

  /**
   * The admin servers of members: from the same places in the lists of the file, or as a server of
   * this account states it, or port 8080.
   */
  adminUrlsAt(servers: string): string[] {
    const [known, urls] = [itemsOf(this.#inFile.server), itemsOf(this.#inFile.url)];
    return itemsOf(servers.replace(/\/.*/, '')).flatMap((server) => {
      const url = known.length === urls.length ? urls[known.indexOf(server)] : undefined;
      return this.origins(url ?? ownAdminUrl(server) ?? server.replace(/:\d+$/, ''));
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

/** Returns the way to connect that a `client.properties` asks for; without one, plain. */
export async function dialOf(clientConfiguration: string | undefined): Promise<Dial> {
  return clientConfiguration === undefined ? dialPlain : new Target({ clientConfiguration }).dial();
}

function noAddresses(folder: string): string {
  return `the superuser's client.properties in the folder ${folder} is missing or has no addresses; add --server`;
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

/** `zkCli.sh` reads the same variables. */
function systemProperties(environment: Environment, flags: readonly string[]): [string, string][] {
  const { CLIENT_JVMFLAGS = '', JVMFLAGS = '' } = environment;
  return [...`${CLIENT_JVMFLAGS} ${JVMFLAGS}`.split(/\s+/), ...flags].flatMap((flag) => {
    const [, key, value = ''] = /^-D([^=]+)=?(.*)$/s.exec(flag) ?? [];
    return key === undefined ? [] : [[key, value]];
  });
}
