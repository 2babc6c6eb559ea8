/**
 * Reads the sources of addresses. To pass over a mistake in one would send the command to the next
 * source, which may have another ensemble.
 */
import { nearestKey } from '@meerkat/protocol/node';
import { CliError, invalidInvocation } from '@meerkat/shell';
import { adminUrlKey, type Environment, serverKey } from './client-file.ts';

/** Client addresses, or admin servers. */
export type AddressKind = 'server' | 'url';

/** A list with commas for each kind. */
export type Addresses = { readonly [kind in AddressKind]?: string | undefined };

/** The addresses of a source, and for each kind the mistake that may hide it, with its remedy. */
export interface AddressSource extends Addresses {
  /** Typed on the command line, exported, or found by the command itself. */
  readonly rank: 'option' | 'variable' | 'found';
  /** For messages, as in `MEERKAT_SERVER`. */
  readonly name: string;
  /** The `client.properties` that has the addresses. */
  readonly file?: string;
  readonly mistakes?: Mistakes;
}

/**
 * Returns the first source that has one of these kinds.
 *
 * @throws CliError with exit code 2 for a mistake before it
 */
export function firstSourceWith(
  wanted: readonly AddressKind[],
  sources: readonly AddressSource[],
): AddressSource | undefined {
  for (const source of sources) {
    for (const kind of wanted) {
      if (source[kind]) return source;
      const mistake = source.mistakes?.[kind];
      if (mistake === undefined) continue;
      throw new CliError(`Cannot tell which ensemble is meant: ${mistake}.`, invalidInvocation);
    }
  }
  return undefined;
}

/** @param flags the keys of Java's `-D` flags */
export function sourceInOptions(
  { server, url }: Addresses,
  flags: Iterable<string>,
): AddressSource {
  const mistakes: Mistakes = {};
  for (const flag of flags) {
    const kind = misspeltKind(flag, keys);
    if (kind !== undefined) mistakes[kind] = `-D${keys[kind]} has no effect; use --${kind}`;
  }
  if (server === '') mistakes.server = '--server is empty; add the addresses';
  if (url === '') mistakes.url = '--url is empty; add the addresses';
  const isUrl = server?.includes('://') === true;
  if (isUrl) mistakes.server = '--server takes host:port; for an admin server, use --url';
  const name = server === undefined ? '--url' : '--server';
  return { rank: 'option', name, server: isUrl ? undefined : server, url, mistakes };
}

/** Checks the values of a file. `readClientFile` has checked its keys. */
export function sourceInFile(
  properties: ReadonlyMap<string, string>,
  file: string,
  origin: Pick<AddressSource, 'rank' | 'name'>,
): AddressSource {
  const found: Partial<Record<AddressKind, string>> = {};
  const mistakes: Mistakes = {};
  for (const kind of kinds) {
    const value = properties.get(keys[kind]);
    if (value === undefined) {
      // Other programs that share the file may have a key such as `server`, so an option prevails.
      const name = [...properties.keys()].find((one) => lacksPrefix(one, keys[kind]));
      if (name) mistakes[kind] = `${name} in ${file} is unknown (nearest key: ${keys[kind]})`;
    } else if (value === '')
      mistakes[kind] = `${keys[kind]} is empty in ${file}; add the addresses`;
    // A comment would become a part of a chroot.
    else if (/^\p{Quotation_Mark}|\s#/u.test(value))
      mistakes[kind] = `${keys[kind]} has quotes or a comment in ${file}; remove them`;
    else found[kind] = value;
  }
  return { ...origin, ...found, file, mistakes };
}

/**
 * Only a misspelt variable is a mistake. Kubernetes and scripts set many others with the prefix.
 */
export function sourceInVariables(environment: Environment): AddressSource {
  const mistakes: Mistakes = {};
  const { server, url, file } = variables;
  for (const [name, value] of Object.entries(environment)) {
    if (!value || [server, url, file].some((own) => `${name}_`.startsWith(`${own}_`))) continue;
    const text = (right: string) => `the variable ${JSON.stringify(name)} is unknown; use ${right}`;
    const kind = misspeltKind(name, variables);
    if (kind !== undefined) mistakes[kind] = text(variables[kind]);
    const isFile = nearestKey(name, [file, 'MEERKAT_CLIENT_CONFIG'])?.isMisspelt;
    if (isFile && environment[file] === undefined) mistakes.server = text(file);
  }
  const name = environment[server] ? server : url;
  return { rank: 'variable', name, server: environment[server], url: environment[url], mistakes };
}

/**
 * Stands before the default, which is this machine. A file of another program may name an ensemble
 * with a key that Meerkat does not read. It is then of use only together with another source.
 */
export function lastSource(properties: ReadonlyMap<string, string>, file: string): AddressSource {
  for (const [key, value] of properties) {
    if (!addressKeysOfOthers.test(key) || defaultAddress.test(value)) continue;
    const server = `${key} in ${file} has no effect; add ${serverKey}, or use --server`;
    return { rank: 'found', name: file, mistakes: { server } };
  }
  return { rank: 'found', name: file };
}

/** Those of Kafka, HBase, Hadoop, Solr, NiFi and Curator, and their like. */
const addressKeysOfOthers =
  /(^|\.)((zookeeper|zk)[._-]?(connect|quorum|hosts?|address(es)?|servers?|url)|(zookeeper|zk)?[._-]?connect(ion)?[._-]?string)$/i;
const defaultAddress = /^((localhost|127\.0\.0\.1)(:2181)?\/?)?$/;

type Mistakes = Partial<Record<AddressKind, string>>;

const kinds = ['server', 'url'] as const;
const keys = { server: serverKey, url: adminUrlKey };
const variables = {
  server: 'MEERKAT_SERVER',
  url: 'MEERKAT_ADMIN_URL',
  file: 'MEERKAT_CLIENT_CONFIGURATION',
};

function misspeltKind(
  name: string,
  names: Readonly<Record<AddressKind, string>>,
): AddressKind | undefined {
  return kinds.find((kind) => nearestKey(name, [names[kind]])?.isMisspelt);
}

function lacksPrefix(name: string, key: string): boolean {
  return `meerkat.${name.toLowerCase().replace(/^zookeeper\.|s$/g, '')}` === key.toLowerCase();
}

/** Returns the items of a list with commas. */
export function itemsOf(list = ''): string[] {
  return list.split(',').flatMap((item) => item.trim() || []);
}
