/** Decides which connections change their thread. */
export interface PlacementRule {
  /** The load of the engine's thread below which no sample is needed while nothing is lent. */
  readonly engineLoadMin: number;
  /** Returns the time until the next sample, ms. */
  intervalMs(): number;
  /** Called instead of `decide` when no sample is needed. */
  onLightLoad?(): void;
  decide<Client extends SampledClient>(sample: Sample<Client>): Plan<Client>;
}

/** The work of a server since the previous sample. */
export interface Sample<Client> {
  readonly durationMs: number;
  readonly engine: SampledThread<Client>;
  /** The responsive I/O threads for plain connections. */
  readonly threads: readonly SampledThread<Client>[];
  /** Number of cores that these threads and the engine's have used, or that were idle. */
  readonly usableCores: number;
  readonly canStartThread: boolean;
}

/** A thread and the plain connections whose sockets it serves. */
export interface SampledThread<Client> {
  /** The fraction of the time in which it was not idle. */
  readonly load: number;
  readonly clients: readonly Client[];
}

/** The cost of a socket follows the number of its reads, not that of the requests in them. */
export interface SampledClient {
  readonly readCount: number;
}

/** The changes after a sample. Moves that are impossible at their moment are left out. */
export interface Plan<Client> {
  readonly startsThread: boolean;
  readonly moves: readonly Move<Client>[];
}

/** A move from the engine's thread to an index of `Sample.threads`, or back. */
export interface Move<Client> {
  readonly client: Client;
  readonly to: number | 'engine';
}

/** The plan that brings all connections back to the engine's thread. */
export function recallAll<Client>({ threads }: Sample<Client>): Plan<Client> {
  const lent = threads.flatMap(({ clients }) => clients);
  return { startsThread: false, moves: lent.map((client) => ({ client, to: 'engine' })) };
}
