import type { Lock } from '../schemas/locks.ts';

/**
 * The meaning of the name of a lock node. It cannot tell Meerkat's recipes from Curator's, which
 * have the same names, nor an election of kazoo from its lock.
 */
export interface LockName {
  readonly layout: Exclude<Lock['layout'], 'mixed'>;
  readonly role: 'lock' | 'latch' | 'read' | 'write' | 'lease' | 'leader' | 'standby';
  /** Decides the order of the queue. The libraries compare it as text. Empty without a queue. */
  readonly sequence: string;
}

/**
 * Reads the name of an ephemeral znode; null if no recipe of Curator, kazoo or Meerkat uses it.
 * A lease of kazoo is only a UUID, so its name alone does not prove a semaphore.
 */
export function parseLockName(name: string): LockName | null {
  const [, marker = '', sequence = ''] = sequentialName.exec(name) ?? [];
  const known = markers.get(marker);
  if (known !== undefined) return { ...known, sequence };
  return kazooLease.test(name) ? { layout: 'kazoo', role: 'lease', sequence: '' } : null;
}

/** Returns the parent and the name of a znode. */
export function splitPath(path: string): [parent: string, name: string] {
  const at = path.lastIndexOf('/');
  return [path.slice(0, at) || '/', path.slice(at + 1)];
}

/** kazoo keeps the queue of the semaphore `/a` in `/a-__lock__`, and never deletes that znode. */
export const kazooQueueSuffix = '-__lock__';

/** After an overflow of the counter, the sequence number has a minus sign. */
const sequentialName =
  /^(?:_c_[0-9a-f-]{32,36}-|[0-9a-f]{32}(?=__r?lock__))(l[a-z]+-|__[A-Za-z]+__)([-\d]\d{9,10})$/;
const kazooLease = /^[0-9a-f]{32}$/;

const markers = new Map<string, Omit<LockName, 'sequence'>>([
  ['lock-', { layout: 'curator', role: 'lock' }],
  ['latch-', { layout: 'curator', role: 'latch' }],
  ['lease-', { layout: 'curator', role: 'lease' }],
  ['__READ__', { layout: 'curator', role: 'read' }],
  ['__WRIT__', { layout: 'curator', role: 'write' }],
  ['__lock__', { layout: 'kazoo', role: 'lock' }],
  ['__rlock__', { layout: 'kazoo', role: 'read' }],
]);
