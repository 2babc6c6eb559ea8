import type { EventOf, RecordedEvent } from '../recording/events.ts';
import { limits } from '../recording/limits.ts';
import type {
  ClientState,
  LinkState,
  MemberState,
  SessionState,
  Vote,
  Watch,
  Znode,
} from '../recording/states.ts';
import {
  type Check,
  fields,
  isFlag,
  isNumber,
  isText,
  listOf,
  oneOf,
  orMissing,
  orNull,
} from './checks.ts';

/** Whether a value is an event of a kind that seeds have, with all its fields. */
export function isSeedEvent(value: unknown): boolean {
  return hasHead(value) && (bodies.get(value.kind)?.(value) ?? false);
}

/** Whether a value is a simulated time that the timeline can show. */
export function isTime(value: unknown): boolean {
  return typeof value === 'number' && value >= 0 && value <= limits.durationMsMax;
}

function body<Kind extends RecordedEvent['kind']>(
  kind: Kind,
  checks: Record<Exclude<keyof EventOf<Kind>, keyof RecordedEvent>, Check>,
): [string, Check] {
  return [kind, fields<typeof checks>(checks)];
}

const hasHead = fields<RecordedEvent>({ kind: isText, timeMs: isTime });
const isStatus = oneOf('running', 'paused', 'down');
const isWatchKind = oneOf('data', 'exist', 'child', 'persistent', 'persistentRecursive');

const isVote = fields<Vote>({
  leaderId: isNumber,
  epoch: isNumber,
  zxid: isNumber,
  round: isNumber,
  reason: oneOf('self', 'epoch', 'zxid', 'id', 'established'),
});

const isMember = fields<MemberState>({
  id: isNumber,
  name: isText,
  status: isStatus,
  isObserver: isFlag,
  role: oneOf('looking', 'leading', 'following', 'observing'),
  phase: oneOf('election', 'discovery', 'synchronization', 'broadcast', null),
  leaderId: orNull(isNumber),
  vote: orNull(isVote),
  epoch: isNumber,
  durableZxid: isNumber,
  appliedZxid: isNumber,
  sync: oneOf('DIFF', 'TRUNC', 'SNAP', null),
  voters: listOf(isNumber),
  isDiskFull: isFlag,
});

const isClient = fields<ClientState>({
  name: isText,
  program: isText,
  status: isStatus,
  connection: oneOf('connecting', 'connected', 'disconnected', 'expired', 'closed'),
  memberId: orNull(isNumber),
  sessionId: orNull(isText),
  watches: listOf(fields<Watch>({ path: isText, kind: isWatchKind })),
  report: oneOf(null),
});

const isZnode = fields<Znode>({
  path: isText,
  data: isText,
  kind: oneOf('persistent', 'ephemeral', 'container', 'ttl'),
  isSequential: isFlag,
  czxid: isNumber,
  mzxid: isNumber,
  pzxid: isNumber,
  ctimeMs: isNumber,
  mtimeMs: isNumber,
  version: isNumber,
  cversion: isNumber,
  aversion: isNumber,
  ephemeralOwner: orNull(isText),
  dataLength: isNumber,
  numChildren: isNumber,
});

const isLink = fields<LinkState>({ from: isText, to: isText, isCut: isFlag, delayMs: isNumber });

const isSession = fields<SessionState>({
  id: isText,
  client: orNull(isText),
  timeoutMs: isNumber,
  expiresMs: orNull(isNumber),
});

const bodies = new Map([
  body('member', { member: isMember }),
  body('client', { client: isClient }),
  body('links', { links: listOf(isLink) }),
  body('sessions', { sessions: listOf(isSession) }),
  body('tree', { memberId: isNumber, changed: listOf(isZnode), deleted: listOf(isText) }),
  body('notice', {
    level: oneOf('info', 'fault', 'violation'),
    node: orNull(isText),
    text: isText,
  }),
  body('transaction', {
    zxid: isNumber,
    previousZxid: isNumber,
    operation: isText,
    path: orNull(isText),
    sessionId: isText,
  }),
  body('message', {
    channel: oneOf('election', 'sync', 'broadcast', 'client', 'watch', 'ping'),
    type: isText,
    from: isText,
    to: isText,
    arrivesMs: isNumber,
    isBlocked: isFlag,
    count: isNumber,
    zxid: orMissing(isNumber),
    operation: orMissing(isText),
    path: orMissing(isText),
    error: orMissing(isText),
    vote: orMissing(isVote),
    sessionId: orMissing(isText),
    watch: orMissing(isWatchKind),
    removedWatches: orMissing(listOf(isWatchKind)),
  }),
]);
