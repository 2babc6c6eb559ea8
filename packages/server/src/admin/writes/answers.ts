import type { Id } from '@meerkat/protocol';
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

  /**
   * Opens a connection with the visitor's address and certificate, but no other identity.
   *
   * @param visitor null for the server itself
   */
  openConnection(id: number, visitor: Visitor | null): void {
    const context = this.#context;
    if (visitor !== null) context.access.requireAdmitted(visitor);
    if (!context.commits.isLive || !context.view.serving) {
      throw new ApiError(
        'NOTSERVING',
        'Cannot write: this member has no leader, or serves no clients.',
        'Send the request to another member, or try again later.',
      );
    }
    const { address = '127.0.0.1', port = 0, secure = false } = visitor ?? {};
    const identities = visitor === null ? this.#ownIdentities() : this.#identitiesOf(visitor);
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

  /** A superuser, with a name in each scheme that clients have to sign in with. */
  #ownIdentities(): Id[] {
    const { serverId, access } = this.#context.replica.config;
    const names = access.requiredSchemes.map((scheme) => ({ scheme, id: `server.${serverId}` }));
    return [...names, { scheme: 'super', id: '' }];
  }

  /** A superuser counts as one before its password is sent, to pass a block or a full memory. */
  #identitiesOf({ ids }: Visitor): Id[] {
    return ['x509', 'super'].flatMap((kind) => ids.filter(({ scheme }) => scheme === kind));
  }

  writeConnection(id: number, bytes: Uint8Array): void {
    this.#streams.get(id)?.receive(bytes);
  }

  closeConnection(id: number): void {
    this.#streams.get(id)?.close();
  }
}
