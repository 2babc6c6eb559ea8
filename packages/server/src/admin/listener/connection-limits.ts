import { adminLimits } from '../base/limits.ts';

/** Counts the connections of a port. */
export class ConnectionLimits {
  readonly #countByAddress = new Map<string, number>();
  /** The connections over a limit, oldest first. */
  readonly #refused = new Set<CountedSocket>();
  #count = 0;

  /** Returns whether a new connection is within the limits. If not, it gets one answer at most. */
  add(socket: CountedSocket, address: string): boolean {
    const isAdmitted =
      this.#count < adminLimits.connectionsMax &&
      (this.#countByAddress.get(address) ?? 0) < adminLimits.addressConnectionsMax;
    if (isAdmitted) {
      this.#change(address, 1);
      socket.once('close', () => this.#change(address, -1));
    } else {
      this.#addRefused(socket);
    }
    return isAdmitted;
  }

  #change(address: string, difference: number): void {
    const count = (this.#countByAddress.get(address) ?? 0) + difference;
    if (count === 0) this.#countByAddress.delete(address);
    else this.#countByAddress.set(address, count);
    this.#count += difference;
  }

  #addRefused(socket: CountedSocket): void {
    const [oldest] = this.#refused;
    if (oldest !== undefined && this.#refused.size >= adminLimits.refusedConnectionsMax) {
      this.#refused.delete(oldest);
      oldest.destroy();
    }
    this.#refused.add(socket);
    socket.once('close', () => this.#refused.delete(socket));
  }
}

/** The part of a socket that is needed to count it. */
export interface CountedSocket {
  once(event: 'close', listener: () => void): void;
  destroy(): void;
}
