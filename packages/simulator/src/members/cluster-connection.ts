import type { PeerStreamEvents, PeerStreamId } from '@meerkat/engine';
import type { ScriptedConnection, SimulatedPeerNetwork } from '@meerkat/world';
import { clientPort } from './ensemble-member.ts';

/** A client's connection to a member, over the network that members have. */
export class ClusterConnection implements ScriptedConnection, PeerStreamEvents {
  onBytes: (bytes: Uint8Array) => void = () => {};
  onClosed: () => void = () => {};
  /** Called when the member's system has accepted the connection. */
  onOpened: () => void = () => {};
  readonly #network: SimulatedPeerNetwork;
  readonly #id: PeerStreamId;
  #unsent: Uint8Array[] | null = [];

  constructor(network: SimulatedPeerNetwork, host: string, dialTimeoutMs = 5000) {
    this.#network = network;
    this.#id = network.dial({ host, port: clientPort }, dialTimeoutMs, this);
  }

  send(bytes: Uint8Array): void {
    if (this.#unsent === null) this.#network.send(this.#id, bytes, 0, bytes.length);
    else this.#unsent.push(bytes.slice());
  }

  close(): void {
    this.#network.close(this.#id);
  }

  onPeerOpened(): void {
    const unsent = this.#unsent ?? [];
    this.#unsent = null;
    this.onOpened();
    for (const bytes of unsent) this.send(bytes);
  }

  onPeerBytes(_stream: PeerStreamId, bytes: Uint8Array, start: number, end: number): void {
    this.onBytes(bytes.slice(start, end));
  }

  onPeerDrained(): void {}

  onPeerClosed(): void {
    this.onClosed();
  }
}
