import type { AdminContext } from '../access/admin-context.ts';
import { ApiError } from '../base/api-error.ts';
import type { Answers } from '../base/query-types.ts';
import type { ConnectionQueries } from './queries.ts';
import { ThreadStream } from './thread-stream.ts';

/** Connects the clients of the admin thread to the replica, within the limits of the listener. */
export function connectionAnswers(context: AdminContext): Answers<ConnectionQueries> {
  const streams = new Map<number, ThreadStream>();
  context.onThreadExit(() => {
    for (const stream of streams.values()) stream.destroy();
  });
  return {
    openConnection(id, visitor) {
      context.access.requireAdmitted(visitor);
      if (!context.commits.isLive || !context.view.serving) {
        throw new ApiError(
          'NOTSERVING',
          'Cannot write: this member has no leader, or serves no clients.',
          'Send the request to another member, or try again later.',
        );
      }
      const stream = new ThreadStream(visitor, (bytes) => {
        if (bytes === null) streams.delete(id);
        context.notify('connectionBytes', { id, bytes });
      });
      const { address, port, secure } = visitor;
      const portKind = secure ? 'secureClient' : 'client';
      if (!context.listener.accept(stream, { address, port, portKind })) {
        throw new ApiError(
          'THROTTLEDOP',
          `Cannot write: the server accepts no further connection from ${address}.`,
          'Close other connections, or raise maxClientCnxns or maxCnxns.',
        );
      }
      streams.set(id, stream);
    },
    writeConnection: (id, bytes) => streams.get(id)?.receive(bytes),
    closeConnection: (id) => streams.get(id)?.close(),
  };
}
