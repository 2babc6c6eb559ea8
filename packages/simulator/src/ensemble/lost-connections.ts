import type { Replica } from '@meerkat/engine';
import type { Allowances } from '../allowances/allowances.ts';
import type { ConnectionChecker } from '../checkers/connection-checker.ts';
import type { SteadinessChecker } from '../deadlines/steadiness-checker.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';

/** Reports the lost connections of clients to `SteadinessChecker`, with what may excuse them. */
export class LostConnections {
  readonly #world: World;
  /** The secret for session passwords that a member used when a connection reached it. */
  readonly #firstSecrets = new WeakMap<ConnectionChecker, string | null | undefined>();

  constructor(world: World) {
    this.#world = world;
  }

  /** Bytes of a connection have reached the member on `host`. */
  onArrived(connection: ConnectionChecker, host: string): void {
    if (!this.#firstSecrets.has(connection))
      this.#firstSecrets.set(connection, this.#replicaAt(host)?.state.passwords.secretInUse);
  }

  readonly onLost = (connection: ConnectionChecker): void => {
    const { settings, leader, steadiness, allowances } = this.#world;
    const replica = this.#replicaAt(connection.serverHost);
    // `request_throttle_max_requests` asks for one queue, in which a greedy client delays all.
    const { requestsInProcessMax } = settings;
    const inProcess = replica?.intake.inProcess ?? 0;
    const isFull = requestsInProcessMax > 0 && inProcess >= requestsInProcessMax;
    // A leader closes its clients before it waits for Java followers, and steps down after that.
    const newestZxid = leader?.replica?.log?.lastZxid ?? 0;
    const isUsedUp = newestZxid % 2 ** 32 >= settings.epochTransactionsMax;
    const cause = isUsedUp && !isFull ? ': zxidsExhausted' : '';
    const first = this.#firstSecrets.get(connection);
    const secret = replica?.state.passwords.secretInUse;
    const hasOldPassword = first !== undefined && secret !== undefined && first !== secret;
    steadiness.onLost(`${connection.name} is cut off${cause}`, this.#world.nowMs(), () => {
      if (hasOldPassword && allowances.allow('new-session-password')) return true;
      return isFull && allowances.allow('full-request-throttle');
    });
  };

  #replicaAt(host: string): Replica | undefined {
    return this.#world.members.find((each) => each.host === host)?.replica ?? undefined;
  }
}

/** The parts of `EnsembleWorld` that judge a loss. */
interface World {
  readonly settings: {
    readonly requestsInProcessMax: number;
    readonly epochTransactionsMax: number;
  };
  readonly members: readonly EnsembleMember[];
  readonly leader: EnsembleMember | null | undefined;
  readonly steadiness: SteadinessChecker;
  readonly allowances: Allowances;
  nowMs(): number;
}
