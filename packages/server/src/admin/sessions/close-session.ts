import { type Clock, CloseXid } from '@meerkat/engine';
import { Perms } from '@meerkat/protocol';
import type { AdminContext } from '../access/admin-context.ts';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import type { Visitor } from '../base/visitor.ts';
import { clientOf, findSession } from './session-facts.ts';
import type { SessionRecorder } from './session-recorder.ts';

/** Closes a session for an operator, wherever it is connected. */
export async function closeSession(
  { access, replica, clock, log, endTurn }: AdminContext,
  recorder: SessionRecorder,
  visitor: Visitor,
  id: string,
): Promise<boolean> {
  if (!access.isGrantedByName(visitor, Perms.admin)) {
    throw new ApiError(
      'NOAUTH',
      `Cannot close session ${id}: the ACL of / does not give you ADMIN by name.`,
      'Sign in as the superuser, or as a user that this ACL names. world:anyone does not count.',
    );
  }
  if (!replica.isServing || replica.intake.isReadOnly) {
    const message = `Cannot close session ${id}: this member has no leader.`;
    throw new ApiError('NOTSERVING', message, 'Ask another member, or try again later.');
  }
  const session = findSession(replica, id);
  if (session === undefined || !(session.committed || session.isLocal)) return false;
  const operator =
    clientOf(replica, { ...visitor, authIds: visitor.ids }).users[0] ?? visitor.address;
  log.info('an operator closes a session', { session: id, operator, address: visitor.address });
  log.audit?.record('admin', {
    operation: 'closeSession',
    result: 'invoked',
    client: visitor.address,
    details: { target: id, operator },
  });
  recorder.setOperator(session, operator);
  const ended = untilEnded(id, recorder, clock);
  replica.intake.closeSession(session, CloseXid.operator);
  endTurn();
  if (await ended) return true;
  throw new ApiError(
    'OPERATIONTIMEOUT',
    `The ensemble has not confirmed the end of session ${id} in time.`,
    'It may still end. Check that there is a leader, and look at the session again.',
  );
}

function untilEnded(id: string, recorder: SessionRecorder, clock: Clock): Promise<boolean> {
  return new Promise((resolve) => {
    const finish = (hasEnded: boolean): void => {
      removeListener();
      clock.cancelTimer(timer);
      resolve(hasEnded);
    };
    const timer = clock.startTimer(adminLimits.closeSessionMs, { onTimer: () => finish(false) }, 0);
    const removeListener = recorder.onEnded((end) => {
      if (end.id === id) finish(true);
    });
  });
}
