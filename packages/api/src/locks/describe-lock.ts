import { decodeUtf8 } from '@meerkat/protocol';
import { apiLimits } from '../base/limits.ts';
import type { Contender, Lock } from '../schemas/locks.ts';
import { explainLock } from '../text/locks.ts';
import { apiWording } from '../text/wording.ts';
import { ownerName, parseApplicationPath } from './applications.ts';
import type { FoundLock, NamedLockNode } from './find-locks.ts';
import { queuePathOf } from './held-since.ts';

/** The facts about a contender that belong to its session. */
export type ContenderSession = Pick<
  Contender,
  'address' | 'port' | 'users' | 'state' | 'silentMs' | 'timeoutMs'
>;

/** Facts about a lock that are not in the tree. Undefined stands for unknown. */
export interface LockEvidence {
  readonly nowMs: number;
  sessionOf?(id: string): ContenderSession | undefined;
  heldSinceMs?(holder: NamedLockNode): number | undefined;
}

/** Returns a lock in the form of the API. */
export function describeLock(found: FoundLock, evidence: LockEvidence): Lock {
  const contender = (node: NamedLockNode, sinceMs: number | undefined): Contender => {
    const { address, port, users, state, silentMs, timeoutMs } =
      evidence.sessionOf?.(node.session) ?? unknownSession;
    return {
      path: node.path,
      mode: modeOf(node, found.kind),
      session: node.session,
      address,
      port,
      users,
      label: node.label,
      token: `0x${node.czxid.toString(16)}`,
      sinceMs: sinceMs ?? node.ctimeMs,
      isSinceExact: sinceMs !== undefined,
      state,
      silentMs,
      timeoutMs,
    };
  };
  const holder = (node: NamedLockNode): Contender =>
    contender(node, queuePathOf(node) === null ? node.ctimeMs : evidence.heldSinceMs?.(node));
  const { contendersMax } = apiLimits;
  const lock = {
    ...found,
    holderCount: found.holders.length,
    waiterCount: found.waiters.length,
    holders: found.holders.slice(0, contendersMax).map(holder),
    waiters: found.waiters.slice(0, contendersMax).map((node) => contender(node, node.ctimeMs)),
  };
  return { ...lock, explanation: explainLock(lock, evidence.nowMs, apiWording) };
}

/** Returns the name that the owner of a lock node has given itself, or null. */
export function labelOf(path: string, data: Uint8Array | null): string | null {
  const application = parseApplicationPath(path);
  if (application === null) return lockLabel(data);
  const name = ownerName(application, path, data);
  return name === null || name.length > apiLimits.lockDataBytesMax || hidden.test(name)
    ? null
    : name;
}

/**
 * Returns the data of a lock node if it is a short line of text, otherwise null. Curator stores the
 * address of its machine there, kazoo the `identifier`. A client can store anything.
 */
export function lockLabel(data: Uint8Array | null): string | null {
  if (data === null || data.length === 0 || data.length > apiLimits.lockLabelBytesMax) return null;
  const text = decodeUtf8(data, 0, data.length);
  return hidden.test(text) ? null : text;
}

const hidden = /[\p{C}\uFFFD]/u;

function modeOf({ role }: NamedLockNode, kind: Lock['kind']): Contender['mode'] {
  if (kind === 'semaphore') return 'lease';
  if (kind !== 'read-write') return 'exclusive';
  return role === 'read' ? 'read' : 'write';
}

const unknownSession: ContenderSession = {
  address: null,
  port: null,
  users: [],
  state: 'unknown',
  silentMs: null,
  timeoutMs: null,
};
