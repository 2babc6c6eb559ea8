/** One change in the plan of a set-up. All that can be checked for it has been checked. */
export interface Step {
  /** An instruction, such as "Start the service." Further lines have details. */
  readonly text: string;
  /** For a wait, or a step that only repeats what is there. */
  readonly changesNothing?: boolean;
  run(): void | Promise<void>;
  /** For a step that depends on other machines: lets a dry run fail if it would fail now. */
  readonly rehearse?: () => Promise<void>;
}
