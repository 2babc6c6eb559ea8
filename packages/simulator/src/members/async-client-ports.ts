import type { HostPort, Random } from '@meerkat/client/browser';
import { type ManualClock, type PeerFabric, ProcessClock } from '@meerkat/world';
import { SimulatedClientPorts } from './client-ports.ts';

/** The ports of a client that uses promises: a turn ends after they have settled. */
export class AsyncClientPorts extends SimulatedClientPorts {
  readonly #host: AsyncClientHost;

  /** @param locate resolves a listed server to its address */
  constructor(
    name: string,
    host: AsyncClientHost,
    random: Random,
    locate: (server: HostPort) => HostPort = (server) => server,
  ) {
    const process = new TouchingClock(host.clock, () => host.touch());
    const { clock, fabric } = host;
    super(name, { clock, fabric, random, process, locate }, () => ignoreAll);
    this.#host = host;
    this.network.onTurnEnd = null;
  }

  override endOfTurn(callback: () => void): void {
    this.#host.atEndOfTurn(this.process, callback);
  }
}

/** A world that lets promises settle between its events. */
export interface AsyncClientHost {
  readonly clock: ManualClock;
  readonly fabric: PeerFabric;
  /** The client's process runs: its promises may have to settle before the next event. */
  touch(): void;
  /** Runs at the end of the turn, after the promises of the current event have settled. */
  atEndOfTurn(process: ProcessClock, callback: () => void): void;
}

/** A clock that reports when its process runs. */
class TouchingClock extends ProcessClock {
  readonly #touch: () => void;

  constructor(clock: ManualClock, touch: () => void) {
    super(clock);
    this.#touch = touch;
  }

  override after(delayMs: number, action: () => void): number {
    return super.after(delayMs, () => {
      this.#touch();
      action();
    });
  }
}

const ignoreAll = { onSent: () => {}, onReceived: () => {}, onEnded: () => {} };
