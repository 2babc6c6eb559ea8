import {
  ChangeDetail,
  ChangePlace,
  ChangesPage,
  ChangesQuery,
  EventsQuery,
  HexId,
} from '@meerkat/api';
import { Type } from 'typebox';
import { adminLimits } from '../base/limits.ts';
import { Slots } from '../base/slots.ts';
import type { Visitor } from '../base/visitor.ts';
import type { Admin } from '../channel/admin.ts';
import type { Api } from '../http/api.ts';
import { unreadable, validPath } from '../znodes/znode-errors.ts';
import type { ChangeAuthors } from './change-authors.ts';
import { ChangeFilter } from './change-filter.ts';
import { ChangeSearch, type PastDataReader } from './change-search.ts';
import type { CommittedLog } from './committed-log.ts';
import { EventStreams } from './event-streams.ts';
import { LogFeed } from './log-feed.ts';

/** Adds `/events` and `/changes`. */
export function changeRoutes(
  api: Api,
  admin: Admin,
  log: CommittedLog,
  authors: ChangeAuthors,
  pastData: PastDataReader,
): void {
  const filter = new ChangeFilter(admin.main);
  const streams = new EventStreams(new LogFeed(log), filter, admin.log);
  const search = new ChangeSearch(pastData, log, filter, authors);
  const searches = new Slots(adminLimits.logSearchesMax, 'searches in the transaction log');
  // Refuses visitors that are not admitted. Each change has its own check, so `/` needs no READ.
  const requireReader = async (visitor: Visitor, path: string): Promise<void> => {
    const mayRead = await admin.main.ask('mayReadPath', visitor, validPath(path));
    if (!mayRead && path !== '/') throw unreadable(path);
  };
  api.get('/events', { schema: schemas.events, exposeHeadRoute: false }, (request, reply) => {
    const {
      visitor,
      query: { path = '/', after },
    } = request;
    const id = request.headers['last-event-id'] ?? after;
    const afterZxid = id === undefined ? null : Number(id);
    return streams.serve({ visitor, path, afterZxid }, reply, () => requireReader(visitor, path));
  });
  api.get('/changes', { schema: schemas.changes }, async ({ visitor, query }) => {
    await requireReader(visitor, query.path ?? '/');
    return searches.run(() => search.page(visitor, query));
  });
  api.get('/changes/:zxid/:index', { schema: schemas.detail }, async ({ visitor, params }) => {
    await requireReader(visitor, '/');
    return searches.run(() => search.detail(visitor, Number(params.zxid), params.index));
  });
}

const schemas = {
  events: {
    summary: 'The changes of a subtree as server-sent events',
    description: 'The events are hello, change and end. Resume on any member with the last id.',
    querystring: EventsQuery,
    headers: Type.Object({ 'last-event-id': Type.Optional(HexId) }),
    produces: ['text/event-stream'],
  },
  changes: {
    summary: 'Past changes, newest first',
    querystring: ChangesQuery,
    response: { 200: ChangesPage },
  },
  detail: {
    summary: 'A change with the data before and after it',
    params: ChangePlace,
    response: { 200: ChangeDetail },
  },
};
