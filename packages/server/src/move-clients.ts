import type { Clock, Network, Replica } from '@meerkat/engine';
import { GradualStop } from './gradual-stop.ts';

/**
 * Moves the TLS clients of a replica to the other members, those with the shortest sessions first.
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
  // The clients of a standalone server have nowhere to go, and a local session cannot move.
  const clients = [...intake.connections.all()].filter(
    ({ secure, session }) => member !== null && secure && session?.isLocal === false,
  );
  new GradualStop<(typeof clients)[number]>(
    clock,
    {
      isServing: () => intake.isServing,
      stopReading: ({ id }) => network.setReading(id, false),
      hasPendingWrites: ({ pendingWrites }) => pendingWrites > 0,
      close: (connection) => intake.close(connection, 'the member stops'),
      onStep: (isLast) => {
        state.sessions.crowd.onStopping(clock.monotonicMs());
        onStep(isLast);
      },
    },
    clients,
  ).onTimer();
}
