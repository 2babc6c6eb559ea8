import { adminLimits } from '../base/limits.ts';

/** Counts the connections of a port. */
export class ConnectionLimits {
  readonly #countByAddress = new Map<string, number>();
  /** The connections over a limit, oldest first. */
  readonly #refused = new Set<CountedSocket>();
  readonly #refusedMax: number;
  #count = 0;
  readonly connectionsMax: number;

  /** @param descriptors those of the port. An admitted connection may need a second for a file. */
  constructor(descriptors: number) {
    this.connectionsMax = Math.min(adminLimits.connectionsMax, Math.floor(descriptors / 3));
    const left = descriptors - 2 * this.connectionsMax;
    this.#refusedMax = Math.min(adminLimits.refusedConnectionsMax, left);
  }

  /** Returns whether a new connection is within the limits. If not, it gets one answer at most. */
  add(socket: CountedSocket, address: string): boolean {
    const isAdmitted =
      this.#count < this.connectionsMax &&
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
    if (oldest !== undefined && this.#refused.size >= this.#refusedMax) {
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
