import {
  AnySession,
  EndedSessionList,
  HexId,
  isSet,
  SessionList,
  SessionsQuery,
  WatchesQuery,
  WatchList,
} from '@meerkat/api';
import { Type } from 'typebox';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import type { Admin } from '../channel/admin.ts';
import type { Api } from '../http/api.ts';
import { requireWriter } from '../identity/require-writer.ts';
import { validPath } from '../znodes/znode-errors.ts';
import { canonicalId } from './canonical-id.ts';
import type { SessionLists } from './session-lists.ts';

/** Registers `/sessions` and `/watches`. */
export function sessionRoutes(api: Api, admin: Admin, lists: SessionLists): void {
  api.get('/sessions', { schema: listSchema }, async ({ visitor, query }) => {
    if (query.path !== undefined) validPath(query.path);
    await admin.main.ask('admitToSessions', visitor);
    const list = await (isSet(query.ended)
      ? lists.ended(visitor, query)
      : lists.open(visitor, query));
    const hidesPaths = query.path !== undefined && (await admin.main.ask('hidesPaths', visitor));
    return { ...list, ...(hidesPaths && { hidesPaths }) };
  });

  api.get('/sessions/:id', { schema: detailSchema }, async ({ visitor, params }) => {
    await admin.main.ask('admitToSessions', visitor);
    const session = await lists.find(visitor, canonicalId(params.id));
    if (session !== undefined) return session;
    throw new ApiError(
      'UNKNOWNSESSION',
      `Session ${params.id} is not open, and no member that answers has a record of its end.`,
      `A member remembers the last ${adminLimits.endedSessionsMax} ends since its start.`,
    );
  });

  api.delete('/sessions/:id', { schema: closeSchema }, async (request, reply) => {
    await requireWriter(admin, request);
    const id = canonicalId(request.params.id);
    if (await admin.main.ask('closeSession', request.visitor, id))
      return reply.code(204).send(null);
    const hint = 'It may have ended already. Only its own member can close a local session.';
    throw new ApiError('UNKNOWNSESSION', `Cannot close session ${id}: it is not open.`, hint);
  });

  api.get('/watches', { schema: watchesSchema }, async ({ visitor, query }) => {
    const { path, session, after = '0', limit = 1000 } = query;
    if (path === undefined && session === undefined) {
      const message = 'Cannot list watches without a path or a session.';
      throw new ApiError('BADARGUMENTS', message, '/sessions?sort=watches has their numbers.');
    }
    const offset = Number(after);
    const search = {
      path: path && validPath(path),
      session: session && canonicalId(session),
      offset,
      limit,
    };
    const { total, watches } = await admin.main.ask('watches', visitor, search);
    const end = offset + watches.length;
    return { nowMs: Date.now(), total, next: end < total ? String(end) : null, watches };
  });
}

const idParams = Type.Object({ id: HexId });

const listSchema = {
  summary: 'Lists the open sessions of the ensemble, or the ended ones with their causes',
  description: '`path` selects the owners of ephemerals in a subtree.',
  querystring: SessionsQuery,
  response: { 200: Type.Union([SessionList, EndedSessionList]) },
};

const detailSchema = {
  summary: 'Describes an open session, or explains why a session has ended',
  params: idParams,
  response: { 200: AnySession },
};

const closeSchema = {
  summary: 'Closes a session, which deletes its ephemerals',
  description: 'Needs ADMIN on / from an entry that names the visitor, or the superuser.',
  params: idParams,
  response: { 204: Type.Null() },
};

const watchesSchema = {
  summary: "Lists the watches of this member's clients, by path or by session",
  description: '`path` includes the recursive watches on its ancestors.',
  querystring: WatchesQuery,
  response: { 200: WatchList },
};
