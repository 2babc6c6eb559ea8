import { childPath, sideFormat, unknownFormatText } from '@meerkat/protocol';
import { type ConfigKeys, type ValidConfig, validateConfig } from './config-keys.ts';

/** Stores the last valid values of a configuration. `fileStore` creates one for a file. */
export interface FallbackStore {
  /** The last written bytes; null if there are none. */
  read(): Promise<Uint8Array | null>;
  /** Replaces the bytes atomically. */
  write(bytes: Uint8Array): Promise<void>;
}

/**
 * The last valid values of a configuration, for a start without a server.
 *
 * Guarantee: the values of `load` were valid, and were on the server at one moment; the last valid
 * value stands in for one that was invalid then. Values of another configuration, or that do not
 * match the current schemas, are ignored.
 */
export class ConfigFallback {
  readonly #store: FallbackStore;
  readonly #path: string;
  #writing: Promise<void> = Promise.resolve();
  #next: string | null = null;
  #saved = '';
  #problem: Error | null = null;

  constructor(store: FallbackStore, path: string) {
    this.#store = store;
    this.#path = path;
  }

  /** The error of the last read or write; null if it succeeded. */
  get problem(): Error | null {
    return this.#problem;
  }

  /** The saved values that are still valid, by name. */
  async load(keys: ConfigKeys): Promise<Map<string, ValidConfig>> {
    const good = new Map<string, ValidConfig>();
    try {
      const bytes = await this.#store.read();
      if (bytes === null) return good;
      const saved = JSON.parse(new TextDecoder().decode(bytes)) as Partial<SavedConfig>;
      const problem = unknownFormatText(saved.format);
      if (problem !== null)
        throw new Error(`Cannot use the fallback: it ${problem}; upgrade the client`);
      if (saved.path !== this.#path) return good;
      for (const [name, { value, version }] of Object.entries(saved.values ?? {})) {
        const key = Object.hasOwn(keys, name) ? keys[name] : undefined;
        if (key === undefined) continue;
        const stored = { stored: value, version };
        const path = childPath(this.#path, name);
        await validateConfig(key, stored, path).then(
          (one) => good.set(name, one),
          () => {},
        );
      }
    } catch (error) {
      this.#problem = error as Error;
    }
    return good;
  }

  /**
   * Saves these values; of several calls in quick succession only the last. Errors appear in
   * `problem`.
   */
  save(good: ReadonlyMap<string, ValidConfig>): void {
    const values = [...good].map(([name, { stored, version }]) => {
      return [name, { version, value: stored }] as const;
    });
    const text = JSON.stringify({
      format: sideFormat,
      path: this.#path,
      values: Object.fromEntries(values),
    });
    if (text === (this.#next ?? this.#saved)) return;
    const isIdle = this.#next === null;
    this.#next = text;
    if (isIdle) this.#writing = this.#writing.then(() => this.#write());
  }

  /** Waits until the last save has completed. */
  async flush(): Promise<void> {
    await this.#writing;
  }

  async #write(): Promise<void> {
    const text = this.#next ?? this.#saved;
    this.#next = null;
    this.#saved = text;
    try {
      await this.#store.write(new TextEncoder().encode(text));
      this.#problem = null;
    } catch (error) {
      this.#saved = '';
      this.#problem = error as Error;
    }
  }
}

interface SavedConfig {
  readonly format: number;
  readonly path: string;
  readonly values: Readonly<Record<string, { readonly value: unknown; readonly version: number }>>;
}
