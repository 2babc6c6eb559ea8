import type { Property } from '@meerkat/engine';
import { Secret } from '@meerkat/protocol';
import { withoutPrefix } from './key-table.ts';
import { javaTrim } from './values/java-trim.ts';

/** Values by key, from the options `-Dkey=value` of the server. */
export type Defaults = Readonly<Record<string, string>>;

/** Adds the defaults of the keys that `properties` lack. As in Java, zoo.cfg overrides a flag. */
export function withDefaults(properties: readonly Property[], defaults: Defaults): Property[] {
  const present = new Set(properties.map(({ key }) => withoutPrefix(javaTrim(key))));
  const missing = Object.entries(defaults).filter(([key]) => !present.has(withoutPrefix(key)));
  return [...missing.map(([key, value]) => ({ key, value, line: 0 })), ...properties];
}

/** Java's system properties: the options, and each key of zoo.cfg after `zookeeper.`. */
export function systemPropertiesOf(
  properties: readonly Property[],
  defaults: Defaults,
): Map<string, Secret> {
  const all = new Map(Object.entries(defaults).map(([key, value]) => [key, new Secret(value)]));
  for (const { key, value } of properties) {
    // A word without a value may be a password that has slipped into a line of its own.
    if (/^=*$/.test(javaTrim(value))) continue;
    all.set(`zookeeper.${javaTrim(key)}`, new Secret(javaTrim(value)));
  }
  return all;
}
