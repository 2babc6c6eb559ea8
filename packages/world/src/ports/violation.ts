/** A checker has found that a guarantee of ZooKeeper was broken. */
export class Violation extends Error {
  override readonly name: string = 'Violation';
  /** The broken guarantee. It contains no values, so the same fault always has the same rule. */
  readonly rule: string;
  constructor(rule: string, detail: string) {
    super(`${rule}: ${detail}`);
    this.rule = rule;
  }
}

/** @throws Violation of `rule` unless `holds` */
export function demand(holds: boolean, rule: string, detail: () => string): asserts holds {
  if (!holds) throw new Violation(rule, detail());
}
