import type { Clock, Network, Replica } from '@meerkat/engine';
import { GradualStop } from './gradual-stop.ts';

/**
 * Moves the clients of a replica to the other members, those with the shortest sessions first.
 *
 * @param onStep see `StoppingMember`. It has to end the turn
 */
export function moveClients(
  { intake, member, state }: Replica,
  network: Network,
  clock: Clock,
  onStep: (isLast: boolean) => void,
): void {
  intake.connections.sortByTimeout();
  const clients = [...intake.connections.all()].flatMap((connection) => {
    const { session } = connection;
    return session === null || session.isLocal ? [] : { connection, session };
  });
  new GradualStop<(typeof clients)[number]>(
    clock,
    {
      seesMoves: () => intake.isServing && member?.context.hold.areMovesLogged === true,
      stopReading: ({ connection }) => network.setReading(connection.id, false),
      hasPendingWrites: ({ connection }) => connection.pendingWrites > 0,
      close: ({ connection }) => intake.close(connection, 'the member stops'),
      hasMoved: ({ session }) => session.hasMoved,
      hasEnded: ({ session }) => state.sessions.get(session.idHi, session.idLo) === undefined,
      timeoutMsOf: ({ connection }) => connection.sessionTimeoutMs,
      onStep,
    },
    clients,
  ).onTimer();
}
