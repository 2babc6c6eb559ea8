import { badArgument } from '../../base/arguments.ts';
import { DataInconsistencyError } from '../../base/errors.ts';
import { ofParts, validateOptions } from '../../base/option-spellings.ts';
import { pathProblem } from '../../base/paths.ts';

/**
 * A registered instance of a service.
 *
 * Layout: the JSON of Curator's `ServiceInstance`, with the fields in Jackson's order. `weight`,
 * `zone` and `metadata` are fields of its `payload`, which a Java process reads as a `Map`. Any
 * other kind of payload is in `payload`. With the payload type `Void`, Java can read only
 * instances without one.
 */
export interface ServiceInstance {
  readonly name: string;
  /** Unique among the instances of a service. */
  readonly id: string;
  readonly address: string | null;
  readonly port: number | null;
  readonly sslPort: number | null;
  /** The share of calls relative to other instances. Default 1. */
  readonly weight: number;
  readonly zone: string | null;
  readonly metadata: Readonly<Record<string, unknown>>;
  /** The payload as it was decoded: text, a number, an object or null. */
  readonly payload: unknown;
  /** The time of the registration, ms since 1970 by the clock of the instance. */
  readonly registrationTimeMs: number;
  readonly type: ServiceType;
  /** A template for its URI, as in `{scheme}://{address}:{port}/api`; see `uriOf`. */
  readonly uriSpec: string | null;
  /** False if the instance is registered but must not be used. */
  readonly enabled: boolean;
}

/**
 * How long an instance stays registered: `dynamic` until its session ends, the others until they
 * are unregistered.
 */
export type ServiceType = 'dynamic' | 'static' | 'permanent' | 'dynamicSequential';

/** The description of an instance to register. */
export interface ServiceDescription {
  readonly name: string;
  /** Default: a unique id. */
  readonly id?: string;
  readonly address?: string;
  readonly port?: number;
  readonly sslPort?: number;
  /**
   * The share of calls relative to other instances: 2 gets twice as many as 1, and 0 none. Default
   * 1.
   */
  readonly weight?: number;
  readonly zone?: string;
  /** Further JSON fields. The keys `weight`, `zone` and `@class` are reserved. */
  readonly metadata?: Readonly<Record<string, unknown>>;
  /**
   * The whole payload, as JSON, in place of `weight`, `zone` and `metadata`. A Java program that
   * reads a typed payload, as Spring Cloud does, needs its own `@class` there.
   */
  readonly payload?: unknown;
  /** Default `dynamic`. */
  readonly type?: 'dynamic' | 'static';
  readonly uriSpec?: string;
}

/**
 * Creates the instance for a description.
 *
 * @throws BadArgumentsError if a name, port, weight or metadata key is invalid
 */
export function createInstance(
  description: ServiceDescription,
  registered: { readonly id: string; readonly registrationTimeMs: number },
): ServiceInstance {
  validateOptions(description, descriptionKeys, ofParts);
  const {
    name,
    address = null,
    port = null,
    sslPort = null,
    weight = 1,
    zone = null,
  } = description;
  const { metadata = {}, type = 'dynamic', uriSpec = null } = description;
  const id = description.id ?? registered.id;
  for (const [what, value] of Object.entries({ name, id })) {
    if (pathProblem(`/${value}`) === null && value !== '' && !value.includes('/')) continue;
    throw badArgument('register a service', what, value, 'the name of a znode');
  }
  for (const number of [port, sslPort]) {
    if (number === null || (Number.isInteger(number) && number >= 0 && number <= 65535)) continue;
    throw badArgument(`register ${name}`, 'port', number, 'an integer from 0 to 65535');
  }
  if (!Number.isFinite(weight) || weight < 0) {
    throw badArgument(`register ${name}`, 'weight', weight, '0 or more');
  }
  for (const key of reservedKeys) {
    if (!Object.hasOwn(metadata, key)) continue;
    throw badArgument(`register ${name}`, 'metadata key', key, 'one that is not reserved');
  }
  const { registrationTimeMs } = registered;
  const own = payloadOf({ weight, zone, metadata });
  if (description.payload !== undefined && own !== null) {
    const expected = 'none beside weight, zone or metadata, which are fields of the payload';
    throw badArgument(`register ${name}`, 'payload', description.payload, expected);
  }
  const payload = description.payload ?? own;
  const extra = { ...fieldsOf(payload), payload };
  const fields = { address, port, sslPort, type, uriSpec, enabled: true };
  return { name, id, ...fields, ...extra, registrationTimeMs };
}

/**
 * Encodes an instance as JSON, like Curator. `enabled` is present only if false, because old
 * readers reject it.
 */
export function encodeInstance(instance: ServiceInstance): string {
  const { name, id, address, port, sslPort, payload, enabled } = instance;
  const serviceType = javaTypes[instance.type];
  const uriSpec = instance.uriSpec === null ? null : { parts: partsOf(instance.uriSpec) };
  const registrationTimeUTC = instance.registrationTimeMs;
  const fields = { name, id, address, port, sslPort, payload };
  const rest = { registrationTimeUTC, serviceType, uriSpec };
  return JSON.stringify({ ...fields, ...rest, ...(enabled ? {} : { enabled }) });
}

/** Decodes what `encodeInstance` or Curator has encoded. @throws DataInconsistencyError */
export function decodeInstance(bytes: Uint8Array | null, path: string): ServiceInstance {
  const read = parse(bytes, path);
  const payload = 'payload' in read ? read.payload : null;
  const type = Object.entries(javaTypes).find(([, java]) => java === read.serviceType)?.[0];
  return {
    name: textOf(read.name) ?? '',
    id: textOf(read.id) ?? '',
    address: textOf(read.address),
    port: numberOf(read.port),
    sslPort: numberOf(read.sslPort),
    ...fieldsOf(payload),
    payload,
    registrationTimeMs: numberOf(read.registrationTimeUTC) ?? 0,
    type: (type as ServiceType | undefined) ?? 'dynamic',
    uriSpec: isObject(read.uriSpec) ? uriSpecOf(read.uriSpec.parts) : null,
    enabled: read.enabled !== false,
  };
}

/**
 * The URI of an instance by its `uriSpec`, by default `{scheme}://{address}:{port}`. The variables
 * are Curator's: scheme (https if there is an `sslPort`), name, id, address, port, ssl-port,
 * registration-time-utc, service-type. `variables` override them; unknown ones are replaced by
 * nothing.
 */
export function uriOf(
  instance: ServiceInstance,
  variables: Readonly<Record<string, string | number>> = {},
): string {
  // Some programs, such as Druid, register a port that they do not use as -1.
  const [hasSsl, hasPlain] = [instance.sslPort, instance.port].map((port) => (port ?? -1) >= 0);
  const address = String(variables.address ?? instance.address);
  const host = address.includes(':') && !address.startsWith('[') ? '[{address}]' : '{address}';
  const port = hasSsl ? ':{ssl-port}' : hasPlain || 'port' in variables ? ':{port}' : '';
  const defaultSpec = `{scheme}://${host}${port}`;
  const fields: Readonly<Record<string, string | number | null>> = {
    '[': '{',
    ']': '}',
    scheme: hasSsl ? 'https' : 'http',
    name: instance.name,
    id: instance.id,
    address: instance.address,
    port: instance.port,
    'ssl-port': instance.sslPort,
    'registration-time-utc': instance.registrationTimeMs,
    'service-type': javaTypes[instance.type].toLowerCase(),
    ...variables,
  };
  return partsOf(instance.uriSpec ?? defaultSpec)
    .map(({ value, variable }) => (variable ? (fields[value] ?? '') : value))
    .join('');
}

interface UriPart {
  readonly value: string;
  readonly variable: boolean;
}

const reservedKeys: readonly string[] = ['@class', 'weight', 'zone'];

const javaTypes: Readonly<Record<ServiceType, string>> = {
  dynamic: 'DYNAMIC',
  static: 'STATIC',
  permanent: 'PERMANENT',
  dynamicSequential: 'DYNAMIC_SEQUENTIAL',
};

/** Null if all values are defaults: Java processes whose payload is `Void` can decode only that. */
function payloadOf(fields: Pick<ServiceInstance, 'weight' | 'zone' | 'metadata'>): unknown {
  const { weight, zone, metadata } = fields;
  const payload: Record<string, unknown> = {};
  if (weight !== 1) payload.weight = weight;
  if (zone !== null) payload.zone = zone;
  Object.assign(payload, metadata);
  return Object.keys(payload).length === 0 ? null : payload;
}

/** The inverse of `payloadOf`, for any payload. */
function fieldsOf(payload: unknown): Pick<ServiceInstance, 'weight' | 'zone' | 'metadata'> {
  const members = isObject(payload) ? payload : {};
  const metadata = Object.fromEntries(
    Object.entries(members).filter(([key]) => !reservedKeys.includes(key)),
  );
  const weight = Number(members.weight ?? 1);
  const isValid = Number.isFinite(weight) && weight >= 0;
  return { weight: isValid ? weight : 1, zone: textOf(members.zone), metadata };
}

/**
 * Splits a URI template into text and variables.
 *
 * @throws BadArgumentsError if braces are not paired
 */
function partsOf(spec: string): UriPart[] {
  if (!/^([^{}]|\{[^{}]*\})*$/.test(spec)) {
    throw badArgument('use a URI template', 'uriSpec', spec, 'paired braces');
  }
  const tokens = spec.match(/\{[^{}]*\}|[^{}]+/g) ?? [];
  return tokens.map((token) => {
    const variable = token.startsWith('{');
    return { value: variable ? token.slice(1, -1).trim() : token, variable };
  });
}

/** Joins the parts of a URI template. */
function uriSpecOf(parts: unknown): string | null {
  if (!Array.isArray(parts)) return null;
  return parts
    .map((part: unknown) => {
      const { value, variable } = isObject(part) ? part : {};
      const text = textOf(value) ?? '';
      return variable === true ? `{${text}}` : text;
    })
    .join('');
}

function parse(bytes: Uint8Array | null, path: string): Record<string, unknown> {
  let read: unknown;
  try {
    read = JSON.parse(new TextDecoder().decode(bytes ?? new Uint8Array(0)));
  } catch (cause) {
    throw undecodable(path, `${bytes?.length ?? 0} bytes that are not JSON`, cause);
  }
  if (!isObject(read)) throw undecodable(path, 'JSON that is no object');
  return read;
}

function undecodable(path: string, found: string, cause?: unknown): DataInconsistencyError {
  const message = `Cannot read the service instance ${path}: ${found}`;
  return new DataInconsistencyError({ path, message, cause });
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function textOf(value: unknown): string | null {
  return typeof value === 'string' ? value : null;
}

function numberOf(value: unknown): number | null {
  return typeof value === 'number' ? value : null;
}

const descriptionKeys = [
  'name',
  'id',
  'address',
  'port',
  'sslPort',
  'weight',
  'zone',
  'metadata',
  'payload',
  'type',
  'uriSpec',
];
