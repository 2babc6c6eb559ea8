import {
  isInSubtree,
  PathMap,
  parentOf,
  type ReaderZone,
  unconfinedReaders,
  utf8,
} from '@meerkat/protocol';
import type { ClientRules } from './client-rules.ts';
import type { Reservations } from './reservations.ts';
import type { Rule } from './rule-format.ts';

/** Tells whom the confine rules and their reservations let read a subtree. */
export class ReaderZones {
  /** The clients whose rules name a path. The readers can change only at these paths. */
  readonly #clients = new PathMap<string[]>();
  readonly #readers = new PathMap<readonly string[]>();
  readonly #reservations: Reservations;

  constructor(rules: readonly Rule[], reservations: Reservations) {
    this.#reservations = reservations;
    for (const path of reservations.paths) this.#clients.set(path, []);
    for (const rule of rules) {
      if (rule.kind !== 'confine') continue;
      for (const path of ['/', ...rule.write, ...rule.read])
        if (!this.#clients.has(path)) this.#clients.set(path, []);
      for (const path of [...rule.write, ...rule.read]) this.#clients.get(path)?.push(rule.client);
    }
  }

  /**
   * Returns the zone of `root`, and those below it.
   *
   * @param caller learns nothing about the zones that it may not read
   */
  within(root: string, caller: ClientRules | null): ReaderZone[] {
    if (this.#clients.size === 0) return [];
    const isShown = (path: string): boolean => {
      const bytes = utf8(path);
      return caller?.mayRead(bytes, 0, bytes.length) !== false;
    };
    const paths = [...this.#clients.keys()];
    const around = paths
      .filter((path) => isInSubtree(root, path))
      .reduce((outer, path) => (path.length > outer.length ? path : outer));
    const below = paths.filter((path) => path !== root && isInSubtree(path, root) && isShown(path));
    return [
      { path: root, readers: isShown(root) ? this.#readersOf(around) : [] },
      ...below.map((path) => ({ path, readers: this.#readersOf(path) })),
    ];
  }

  #readersOf(zone: string): readonly string[] {
    const known = this.#readers.get(zone);
    if (known !== undefined) return known;
    const named = [unconfinedReaders, ...(this.#clients.get('/') ?? [])];
    for (let path = zone; path !== '/'; path = parentOf(path))
      named.push(...(this.#clients.get(path) ?? []));
    const bytes = utf8(zone);
    const readers = [...new Set(named)].filter((client) => {
      const isCertificate = client.startsWith('x509:');
      // A client with another kind of rule may have the certificate of the subtree's owner too.
      if (!isCertificate && client !== unconfinedReaders) return true;
      const ids = isCertificate ? [{ scheme: 'x509', id: client.slice('x509:'.length) }] : [];
      return this.#reservations.exclusionOf(ids)?.mayRead(bytes, 0, bytes.length) !== false;
    });
    this.#readers.set(zone, readers.sort());
    return readers;
  }
}
