/** A failure that the user can act on. The message says what failed, why, and what to do. */
export class PlanError extends Error {
  override readonly name: string = 'PlanError';
}

/** A plan needs a znode that its session may not read. */
export class UnreadableError extends PlanError {
  override readonly name: string = 'UnreadableError';
  readonly path: string;

  constructor(path: string) {
    super(
      `Cannot read ${path}: the session lacks the permission READ. Sign in as its owner or as a superuser, with MEERKAT_AUTH or --client-configuration.`,
    );
    this.path = path;
  }
}
