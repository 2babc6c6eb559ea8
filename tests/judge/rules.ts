/** The four rules that the tools have to keep. */
export const rules = {
  readers: 'No value has gained a reader, unless the command named that reader.',
  numbers:
    'No counter or version has gone back, and the next sequential create succeeds and sorts last.',
  success: 'Success means that everything was done, and a tool refuses only for a reason.',
  undo: 'A change and the undo that it offers leave the tree as it was, apart from the writes of others.',
} as const;

/** A broken rule. */
export class Fault extends Error {
  override readonly name: string = 'Fault';
  readonly rule: keyof typeof rules;
  /** The same words for all faults of one kind. */
  readonly kind: string;

  constructor(rule: keyof typeof rules, kind: string, details = '') {
    super(`${kind}${details && `: ${details}`}`);
    this.rule = rule;
    this.kind = kind;
  }
}
