import type { RecipeScenario } from './recipe-scenario.ts';

/** The entries of a group or a service, as text by their id. */
export type List = ReadonlyMap<string, string>;

/**
 * Checks the lists that one reader gets. On a busy tree their entries are of different moments, so
 * each id is checked alone: its values, and its absences, must be those of the server, in order.
 */
export class ListChecker {
  readonly #scenario: RecipeScenario;
  readonly #states: () => readonly List[];
  readonly #first: number;
  /** For each id, the earliest state that explains all reports. */
  readonly #positions = new Map<string, number>();

  /**
   * @param states returns all lists that the server has had
   * @param first the index of the one that the reader's client had reached before it started
   */
  constructor(scenario: RecipeScenario, states: () => readonly List[], first: number) {
    this.#scenario = scenario;
    this.#states = states;
    this.#first = first;
    for (const id of states()[first]?.keys() ?? []) this.#positions.set(id, first);
  }

  onList(reader: string, list: List): void {
    const states = this.#states();
    for (const id of new Set([...list.keys(), ...this.#positions.keys()])) {
      let at = this.#positions.get(id) ?? this.#first;
      while (at < states.length && states[at]?.get(id) !== list.get(id)) at += 1;
      this.#scenario.demand(at < states.length, 'each entry of a list follows the server', () => {
        return `${reader} sees ${id} as ${list.get(id) ?? 'absent'}`;
      });
      this.#positions.set(id, at);
    }
  }
}

export function describeList(list: List | undefined): string {
  return [...(list ?? [])]
    .map((entry) => entry.join(' '))
    .sort()
    .join();
}
