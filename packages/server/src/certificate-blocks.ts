import type { Replica, ReplicaState } from '@meerkat/engine';
import { BlockedCertificates, blockedReason, removedClients } from './base/blocked-certificates.ts';
import type { ClientConnection } from './listener/client-connection.ts';
import type { Log } from './logging/log.ts';
import { logRefusal } from './logging/security-events.ts';

/** The parts of a server that `CertificateBlocks` acts on. */
interface Host {
  readonly replica: Replica;
  readonly log: Log;
  /** Passes a changed list to the other ports, and closes the client connections that it names. */
  onChange(clients: readonly string[]): void;
}

/** Follows the rules that block removed users and members, in an ensemble of `meerkat init`. */
export class CertificateBlocks {
  readonly #host: Host;
  readonly #blocked = new BlockedCertificates();
  #applied: ReplicaState['rules']['stored'] | null = null;

  constructor(host: Host) {
    this.#host = host;
  }

  /** Call it when the tree is loaded, and after transactions were applied. */
  refresh(): void {
    const { state, config, intake } = this.#host.replica;
    const { stored, zxid } = state.rules;
    if (stored === this.#applied || !config.access.isolatesUsers) return;
    // The blocks have to hold while a snapshot replaces the tree.
    if (zxid === 0 && !intake.isServing) return;
    this.#applied = stored;
    const clients = removedClients(stored.rules);
    this.#blocked.replace(clients);
    this.#host.onChange(clients);
  }

  /**
   * Whether a connection to a client port has to be closed. Logs the reason. A removed user may
   * send its handshake if the replica will refuse it, because the replica then ends the session
   * that the handshake names. With public passwords, that could be the session of another client.
   */
  refuses({ stream, address }: ClientConnection, isHandshake = false): boolean {
    const { certificateClient, identities } = stream;
    if (!this.#blocked.has(certificateClient)) return false;
    const { state, intake } = this.#host.replica;
    const isUser = certificateClient?.startsWith('x509:') === true;
    const isEnforced = intake.isServing && state.rules.inForce.of(identities)?.isBlocked === true;
    if (isHandshake && isUser && isEnforced && intake.ruleEnforcement.arePasswordsSecret)
      return false;
    const message = `client refused: ${blockedReason(certificateClient)}`;
    logRefusal(this.#host.log, 'blocked-certificate', message, { address });
    return true;
  }
}
