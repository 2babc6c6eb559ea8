import type { AdminContext } from '../access/admin-context.ts';
import { ApiError } from '../base/api-error.ts';
import type { Visitor } from '../base/visitor.ts';
import { ThreadStream } from './thread-stream.ts';

/** Connects the clients of the admin thread to the replica, within the limits of the listener. */
export class ConnectionAnswers {
  readonly #context: AdminContext;
  /** The open connections, by the numbers that the admin thread has given them. */
  readonly #streams = new Map<number, ThreadStream>();

  constructor(context: AdminContext) {
    this.#context = context;
    context.onThreadExit(() => {
      for (const stream of this.#streams.values()) stream.destroy();
    });
  }

  /** Opens a connection with the visitor's address and certificate, but no other identity. */
  openConnection(id: number, visitor: Visitor): void {
    const context = this.#context;
    context.access.requireAdmitted(visitor);
    if (!context.commits.isLive || !context.view.serving) {
      throw new ApiError(
        'NOTSERVING',
        'Cannot write: this member has no leader, or serves no clients.',
        'Send the request to another member, or try again later.',
      );
    }
    const { address, port, secure, ids } = visitor;
    const identities = ids.filter(({ scheme }) => scheme === 'x509');
    // Only a superuser has come so far against a block, and must not wait for its password.
    const rules = context.replica.state.rules.inForce.of([...ids.slice(0, 1), ...identities]);
    if (rules?.isBlocked === true)
      identities.push(...ids.filter(({ scheme }) => scheme === 'super'));
    const stream = new ThreadStream(secure, identities, (bytes) => {
      if (bytes === null) this.#streams.delete(id);
      context.notify('connectionBytes', { id, bytes });
    });
    const portKind = secure ? 'secureClient' : 'client';
    if (!context.listener.accept(stream, { address, port, portKind })) {
      throw new ApiError(
        'THROTTLEDOP',
        `Cannot write: the server accepts no further connection from ${address}.`,
        'Close other connections, or raise maxClientCnxns or maxCnxns.',
      );
    }
    this.#streams.set(id, stream);
  }

  writeConnection(id: number, bytes: Uint8Array): void {
    this.#streams.get(id)?.receive(bytes);
  }

  closeConnection(id: number): void {
    this.#streams.get(id)?.close();
  }
}
