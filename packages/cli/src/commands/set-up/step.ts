/** One change in the plan of a set-up. All that can be checked for it has been checked. */
export interface Step {
  /** An instruction, such as "Start the service." Further lines have details. */
  readonly text: string;
  /** Whether the step leaves everything as it is: it only waits, or its result already exists. */
  readonly changesNothing?: boolean;
  run(): void | Promise<void>;
  /** Checks the machines that the step needs, so that a dry run fails where the step would. */
  readonly rehearse?: () => Promise<void>;
}
