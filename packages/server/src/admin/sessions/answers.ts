import { noNode } from '@meerkat/engine';
import type { AdminContext } from '../access/admin-context.ts';
import type { Answers } from '../base/query-types.ts';
import { closeSession } from './close-session.ts';
import { LockNodes } from './lock-nodes.ts';
import { ephemeralOwners, ephemeralPaths, openSessions } from './own-sessions.ts';
import type { SessionQueries } from './queries.ts';
import { SessionRecorder } from './session-recorder.ts';
import { searchWatches } from './watch-search.ts';

/** Answers the queries about sessions, locks and watches. */
export function sessionAnswers(context: AdminContext): Answers<SessionQueries> {
  const { access, replica } = context;
  const lockNodes = new LockNodes(context);
  const recorder = new SessionRecorder(context);
  context.monitor.addNumbers(() =>
    Object.fromEntries(
      Object.entries(recorder.endedCounts).map(([by, count]) => [
        `meerkat_sessions_ended_total{by="${by}"}`,
        count,
      ]),
    ),
  );
  recorder.onEnded(({ id, endedBy }) => {
    if (endedBy === 'timeout') context.events.add('sessionExpired', { session: id });
  });
  context.onClose(() => recorder.flush());
  return {
    admitToSessions: (visitor) => access.requireAdmitted(visitor),
    flushSessionEvents: () => recorder.flush(),
    sessionSettings: () => ({
      hasSecurePort: context.words.portOf('secureClient') !== null,
      hasLocalSessions: replica.config.ensemble?.localSessionsEnabled === true,
      logsClosedPaths: replica.config.closeSessionTxnEnabled,
    }),
    openSessions: () => openSessions(context, recorder),
    ephemeralOwners: (visitor, path) => ephemeralOwners(context, visitor, path),
    ephemeralPaths: (visitor, id) => ephemeralPaths(context, visitor, id),
    *readableDeletions(visitor, closings) {
      const readable: string[][] = [];
      for (const { zxid, paths } of closings) {
        readable.push(paths.filter((path) => access.mayReadPast(visitor, path, zxid - 1)));
        yield;
      }
      return readable;
    },
    closeSession: (visitor, id) => closeSession(context, recorder, visitor, id),
    lockNodes: (visitor, prefix) => lockNodes.read(visitor, prefix),
    childListZxids(paths) {
      const { tree, lastProcessedZxid } = replica.state;
      const nodes = paths.map((path) => tree.znodes.findString(path));
      return nodes.map((node) => (node === noNode ? lastProcessedZxid : tree.znodes.pzxid(node)));
    },
    watches: (visitor, search) => searchWatches(context, visitor, search),
  };
}
