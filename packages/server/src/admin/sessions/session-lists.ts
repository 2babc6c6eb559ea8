import type {
  AnySession,
  Client,
  EndedSession,
  EndedSessionList,
  Session,
  SessionList,
  SessionsQuery,
} from '@meerkat/api';
import { parseLockName, splitPath } from '@meerkat/api/locks';
import { apiWording, endpointText, explainSession, explainSessionEnd } from '@meerkat/api/text';
import { isInSubtree } from '@meerkat/protocol';
import { adminLimits } from '../base/limits.ts';
import type { Visitor } from '../base/visitor.ts';
import type { MainThread } from '../channel/main-thread.ts';
import type { SessionEnd } from '../channel/notices.ts';
import type { EndedSessions } from './ended-sessions.ts';
import type { OpenSessions } from './open-sessions.ts';
import { descendingKey, pageOf } from './page.ts';

/** Filters, sorts and explains sessions for a visitor. */
export class SessionLists {
  readonly #main: MainThread;
  readonly #open: OpenSessions;
  readonly #ended: EndedSessions;

  constructor(main: MainThread, open: OpenSessions, ended: EndedSessions) {
    this.#main = main;
    this.#open = open;
    this.#ended = ended;
  }

  /** Returns a page of the open sessions of the whole ensemble. */
  async open(visitor: Visitor, query: SessionsQuery): Promise<SessionList> {
    const { path, sort = 'id' } = query;
    const owners =
      path === undefined ? null : await this.#main.ask('ephemeralOwners', visitor, path);
    const { sessions, unlistedMembers } = await this.#open.list();
    const found = [...sessions.values()].filter(
      (session) => matchesClient(session, query) && (owners?.has(session.id) ?? true),
    );
    const keyOf = (session: Session): string =>
      (sort === 'id' ? '' : descendingKey(session[sortFields[sort]] ?? null)) +
      session.id.slice(2).padStart(16, '0');
    const { items, next } = pageOf(found, keyOf, { limit: defaultLimit, ...query });
    return { nowMs: Date.now(), total: found.length, next, sessions: items, unlistedMembers };
  }

  /** Returns a page of the ended sessions, newest first. */
  async ended(visitor: Visitor, query: SessionsQuery): Promise<EndedSessionList> {
    const { path } = query;
    let found = [...(await this.#ended.list()).values()].filter((end) => matchesClient(end, query));
    if (path !== undefined) {
      // A match in a hidden path would reveal that path.
      const matches = ({ paths }: SessionEnd) => paths.some((each) => isInSubtree(each, path));
      found = (await this.#hidePaths(visitor, found.filter(matches))).filter(matches);
    }
    // The ends of one millisecond have the order of their transactions.
    const keyOf = ({ endedAtMs, zxid, id }: SessionEnd): string =>
      descendingKey(endedAtMs / 1000) + descendingKey(Number(zxid) % 2 ** 32) + id;
    const { items, next } = pageOf(found, keyOf, { limit: defaultLimit, ...query });
    const sessions = (await this.#hidePaths(visitor, items)).map(explained);
    return { nowMs: Date.now(), total: found.length, next, sessions };
  }

  /** Returns an open or ended session. */
  async find(visitor: Visitor, id: string): Promise<AnySession | undefined> {
    const session = (await this.#open.list()).sessions.get(id);
    const end = (await this.#ended.list()).get(id);
    if (end !== undefined) return (await this.#hidePaths(visitor, [end])).map(explained)[0];
    if (session === undefined) return undefined;
    const paths = await this.#main.ask('ephemeralPaths', visitor, id);
    return { ...session, paths, explanation: explainSession(session, 'en') };
  }

  async #hidePaths(visitor: Visitor, ends: readonly SessionEnd[]): Promise<SessionEnd[]> {
    const readable: string[][] = [];
    while (readable.length < ends.length) {
      const closings = ends
        .slice(readable.length, readable.length + adminLimits.sessionPartMax)
        .map(({ zxid, paths }) => ({ zxid: Number(zxid), paths }));
      readable.push(...(await this.#main.ask('readableDeletions', visitor, closings)));
    }
    return ends.map((end, index) => ({ ...end, paths: readable[index] ?? [] }));
  }
}

function matchesClient(client: Client, query: SessionsQuery): boolean {
  const { address, user, endpoint, identity } = query;
  if (endpoint !== undefined && ![client.address, endpointText(client)].includes(endpoint))
    return false;
  if (identity !== undefined && !client.users.includes(identity)) return false;
  if (address !== undefined && endpointText(client)?.includes(address) !== true) return false;
  return user === undefined || client.users.some((each) => each.includes(user));
}

function explained(record: SessionEnd): EndedSession {
  const { ephemerals, paths, ownerId: _, ...end } = record;
  // A name without a sequence number may be a lease of kazoo, or any other UUID.
  const lockNodes = paths.filter((path) => parseLockName(splitPath(path)[1])?.sequence).length;
  const session = { ...end, deleted: { ephemerals, paths: [...paths], lockNodes } };
  return { ...session, explanation: explainSessionEnd(session, apiWording) };
}

const sortFields = {
  requests: 'requestsPerSecond',
  time: 'timeMsPerSecond',
  bytes: 'bytesPerSecond',
  waits: 'waitMsPerSecond',
  unread: 'unreadBytes',
  latency: 'latencyMs',
  ephemerals: 'ephemerals',
  watches: 'watches',
} as const;
const defaultLimit = 1000;
