import { DataInconsistencyError } from '../../base/errors.ts';
import { type StandardSchema, validateValue } from './validate-value.ts';

/** The schema of a configuration key. */
export interface ConfigKey<Input = unknown, Output = Input> {
  /** Any Standard Schema validator. Its output for the stored JSON is the value. */
  readonly schema: StandardSchema<Input, Output>;
  /** Used if the server has no value. Without a default, a missing value is an error. */
  readonly default?: Output;
}

/** The keys of a configuration, by name. */
export type ConfigKeys = Readonly<Record<string, ConfigKey>>;

/** The values of a configuration, by key. */
export type ConfigValues<K> = {
  readonly [N in keyof K]: K[N] extends { readonly schema: StandardSchema<infer _, infer Output> }
    ? Output
    : never;
};

/** The values that can be stored, by key. */
export type ConfigInputs<K> = {
  readonly [N in keyof K]: K[N] extends { readonly schema: StandardSchema<infer Input, infer _> }
    ? Input
    : never;
};

/** All values of a configuration as of one moment. */
export interface ConfigSnapshot<K> {
  /** An unchanged value is the same object as in the previous snapshot. */
  readonly values: ConfigValues<K>;
  /** The version of each value; null for a default. */
  readonly versions: { readonly [N in keyof K]: number | null };
  /** `file`: no server was reached yet, and these are the last known values. */
  readonly source: 'service' | 'file';
  /**
   * The keys whose stored value is invalid or may not be read, and the error. The last valid value
   * or the default stands in.
   */
  readonly problems: ReadonlyMap<keyof K & string, Error>;
}

/** The stored value of a key. */
export interface StoredConfig {
  /** The JSON value, not validated. */
  readonly stored: unknown;
  readonly version: number;
}

/** A stored value that its schema accepts. */
export interface ValidConfig extends StoredConfig {
  readonly value: unknown;
}

/** Parses the JSON of a key. @throws DataInconsistencyError */
export function parseConfig(bytes: Uint8Array | null, path: string): unknown {
  try {
    return JSON.parse(new TextDecoder().decode(bytes ?? new Uint8Array(0)));
  } catch (cause) {
    const message = `Cannot read the configuration value ${path}: its ${bytes?.length ?? 0} bytes are not JSON`;
    throw new DataInconsistencyError({ path, message, cause });
  }
}

/** Validates a stored value. @throws DataInconsistencyError if the schema rejects it */
export async function validateConfig(
  key: ConfigKey,
  { stored, version }: StoredConfig,
  path: string,
): Promise<ValidConfig> {
  return { stored, version, value: await validateValue(key.schema, stored, path) };
}
