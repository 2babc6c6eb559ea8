import { type ClientConnection, ConnectionPhase } from './client-connection.ts';
import type { TurnBudget } from './turn-budget.ts';
import type { UnsentReplies } from './unsent-replies.ts';

/**
 * Says why a connection may not run its next request now, or returns null if it may. The first
 * reason that applies is also the one that lasts longest. `ARCHITECTURE.md` has them in a table.
 *
 * The order among the requests of one connection is another question (`WaitingRequests`), and so is
 * the order among the connections that may run (`TurnOrder`).
 */
export function reasonToWait(connection: ClientConnection, member: WaitState): WaitReason | null {
  const isOpen = connection.phase === ConnectionPhase.open;
  if (isOpen ? member.isHolding : connection.isHandshakeHeld) return 'election';
  if (connection.isOverQuota) return 'quota';
  if (member.unsent.isBlocking(connection)) return 'unreadReplies';
  return member.turn.isSpent ? 'turn' : null;
}

export type WaitReason =
  /** The member holds the connection until it has a leader again (`ElectionHold`). */
  | 'election'
  /** The client takes more than its share, or than a rule allows (`FairService`). */
  | 'quota'
  /** The client has to read its replies before it gets more (`UnsentReplies`). */
  | 'unreadReplies'
  /** The budget of this turn is spent (`TurnBudget`). */
  | 'turn';

/** The parts of `ClientIntake` that can make a connection wait. */
export interface WaitState {
  readonly isHolding: boolean;
  readonly unsent: UnsentReplies;
  readonly turn: TurnBudget;
}

/** Whether the next turn does not end the wait by itself. */
export function outlastsTurn(reason: WaitReason | null): boolean {
  return reason !== null && reason !== 'turn';
}

/** Whether nothing at all may run, not even the last writes of a client that has left. */
export function forbidsAll(reason: WaitReason | null): boolean {
  return reason === 'election' || reason === 'quota';
}
