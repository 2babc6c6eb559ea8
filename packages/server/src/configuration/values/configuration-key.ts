import { type ConfigurationDraft, type FieldPath, setField } from '../settings/draft.ts';
import type { Reader, Warn } from './readers.ts';

/** How Meerkat treats a key of ZooKeeper. */
export type Support =
  /** The key works as in ZooKeeper. */
  | 'supported'
  /** The feature is not implemented yet. The server starts without it and logs a warning. */
  | 'notYet'
  /** The key configures something that Meerkat does not have or need. */
  | 'ignored'
  /** A security feature that Meerkat does not have: the server does not start without it. */
  | 'refused';

/** One key of zoo.cfg. */
export interface ConfigurationKey {
  /** Without the optional prefix `zookeeper.`; a `*` at the end matches any suffix. */
  readonly name: string;
  readonly support: Support;
  /** Type and unit, for the documentation. */
  readonly type: string;
  /** As written in the file; null when there is none. */
  readonly default: string | null;
  /** The purpose of a supported key; the missing feature, or the reason, for others. */
  readonly description: string;
  /**
   * Sets the value in the draft.
   *
   * @param warn receives unexpected effects of a valid value
   * @throws ValueError when the value is invalid
   */
  apply(draft: ConfigurationDraft, value: string, warn: Warn): void;
}

/**
 * Declares a key that works as in ZooKeeper.
 *
 * @param target the field of the draft that gets the value, or a function that changes the draft
 */
export function supported<Value>(
  name: string,
  reader: Reader<Value>,
  defaultText: string | null,
  description: string,
  target: FieldPath<Value> | ((draft: ConfigurationDraft, value: Value, warn: Warn) => void),
): ConfigurationKey {
  return {
    name,
    support: 'supported',
    type: reader.type,
    default: defaultText,
    description,
    apply(draft, text, warn) {
      const value = reader.read(text, warn);
      if (value === undefined) return;
      if (typeof target === 'function') target(draft, value, warn);
      else setField(draft, target, value);
    },
  };
}

/** Declares keys that are ignored for the same reason, each with its default. */
export function ignored(
  reason: string,
  defaults: Readonly<Record<string, string | null>>,
): readonly ConfigurationKey[] {
  return unsupportedKeys('ignored', reason, defaults);
}

/** Declares the keys of a feature that is not implemented yet, each with its default. */
export function notYet(
  feature: string,
  defaults: Readonly<Record<string, string | null>>,
): readonly ConfigurationKey[] {
  return unsupportedKeys('notYet', feature, defaults);
}

function unsupportedKeys(
  support: Support,
  description: string,
  defaults: Readonly<Record<string, string | null>>,
): readonly ConfigurationKey[] {
  return Object.entries(defaults).map(([name, defaultText]) => ({
    name,
    support,
    type: '',
    default: defaultText,
    description,
    apply() {},
  }));
}
