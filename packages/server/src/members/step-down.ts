import type { HandoverRefusal, Member } from '@meerkat/engine';
import { serverLimits } from '../base/limits.ts';
import type { Log } from '../logging/log.ts';

/**
 * An operator's request for another leader. The member that has received it has checked the
 * permission. The leader trusts it, as it trusts the identities of a forwarded write.
 */
export interface StepDownOrder {
  /** The epoch that is to end. A late order must not depose the next leader. */
  readonly epoch: number;
  readonly successor: number | null;
  /** For the log: the operator's name, and the member that has received the request. */
  readonly operator: string;
  readonly via: number;
}

/** The leader's answer to an order. */
export type StepDownAnswer = HandoverRefusal | 'begun';

/** Begins the handover if this member leads the epoch of the order. */
export function stepDown(member: Member | null, log: Log, order: StepDownOrder): StepDownAnswer {
  const { epoch, successor, operator, via } = order;
  const refusal = member?.epoch === epoch ? member.stepDown(successor) : 'notLeader';
  if (refusal !== null) return refusal;
  log.info('an operator has asked this leader to step down', {
    successor,
    operator: operator.slice(0, serverLimits.operatorLengthMax),
    via,
  });
  return 'begun';
}

/** Encodes an order like a question to the admin thread. */
export function stepDownQuestion(order: StepDownOrder): string {
  return JSON.stringify(['stepDown', order]);
}

/** Returns the order in a question; null for any other question. */
export function stepDownOrderOf(question: string): StepDownOrder | null {
  if (!question.startsWith('["stepDown",')) return null;
  try {
    const [, order] = JSON.parse(question) as [string, StepDownOrder];
    const { epoch, successor, operator, via } = order;
    const numbers = [epoch, via, successor === null ? 0 : successor];
    return numbers.every(Number.isInteger) && typeof operator === 'string' ? order : null;
  } catch {
    return null;
  }
}
