import type { Clock, TimerListener } from '@meerkat/engine';

/**
 * Closes the TLS connections of a member that stops, at a rate at which the other members can make
 * the new handshakes. Curator gives a session up one timeout after the disconnect, so a crowd must
 * not move at once. Plain clients are cheap to admit, and are left to the stop itself.
 *
 * The member serves meanwhile, with open ports. So a client that knows no other address comes back,
 * and stays until the end.
 */
export class GradualStop<Client> implements TimerListener {
  readonly #clock: Clock;
  readonly #member: StoppingMember<Client>;
  readonly #clients: readonly Client[];
  readonly #clientsPerMs: number;
  readonly #startMs: number;
  /** The number of clients whose turn has come. */
  #dueCount = 0;
  /** The clients whose turn has come, and that wait for the answers to their writes. */
  #writing: Client[] = [];

  /** @param clients in the order in which they are to move */
  constructor(clock: Clock, member: StoppingMember<Client>, clients: readonly Client[]) {
    this.#clock = clock;
    this.#member = member;
    this.#clients = clients;
    this.#clientsPerMs = Math.max(movesPerSecondMin / 1000, clients.length / movingMsMax);
    this.#startMs = clock.monotonicMs();
  }

  /** Takes the next step. Call it once to begin. */
  onTimer(): void {
    const member = this.#member;
    const count = this.#clients.length;
    const elapsedMs = this.#clock.monotonicMs() - this.#startMs;
    const isOver = elapsedMs >= count / this.#clientsPerMs + returnMs;
    if (isOver || count <= movesPerSecondMin || !member.isServing()) return member.onStep(true);
    const due = this.#clients.slice(this.#dueCount, Math.ceil(elapsedMs * this.#clientsPerMs));
    this.#dueCount += due.length;
    for (const client of due) member.stopReading(client);
    const leaving = [...this.#writing, ...due];
    this.#writing = leaving.filter((client) => member.hasPendingWrites(client));
    for (const client of leaving) if (!member.hasPendingWrites(client)) member.close(client);
    member.onStep(false);
    this.#clock.startTimer(stepMs, this, 0);
  }
}

/** The member whose clients move. A client may have left by itself before any call. */
export interface StoppingMember<Client> {
  isServing(): boolean;
  stopReading(client: Client): void;
  hasPendingWrites(client: Client): boolean;
  close(client: Client): void;
  /** @param isLast whether the member is to stop now */
  onStep(isLast: boolean): void;
}

/**
 * Two members with half a core each, the least that is supported, make so many handshakes beside
 * their own clients. A member with no more TLS clients than that stops at once.
 */
const movesPerSecondMin = 150;

/**
 * With `returnMs` and the ten seconds of the stop itself, the process ends within a minute. A
 * member whose clients need a higher rate has more cores, and so have the others.
 */
const movingMsMax = 45_000;

/** The time for the last clients to come back. Java's client pauses for up to two seconds. */
const returnMs = 3000;

/** Short enough that the handshakes of one step form no queue. */
const stepMs = 50;
