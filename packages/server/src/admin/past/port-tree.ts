/** Lends the session of a request to another thread. */
import type { MessagePort } from 'node:worker_threads';
import type { LiveTree, Phase, Write } from '@meerkat/subtree';
import { adminLimits } from '../base/limits.ts';

type Method = 'sync' | 'read' | 'children' | 'write';
type Call = readonly [id: number, method: Method | 'observer', args: unknown[]];
type Result = readonly [id: number, value: unknown];

/**
 * Answers the calls of a `portTree`. Rejects with the first failure, also of the observer. That
 * call gets no answer, and no further one is run, so the caller has to stop the other thread.
 */
export function serveTree(tree: LiveTree, port: MessagePort): Promise<never> {
  return new Promise((_, reject) => {
    let progress: unknown[] = [{ name: 'Planning' }, 0];
    const observe = (): void => tree.observer?.(...(progress as [Phase, number]));
    const answer = async ([id, method, args]: Call): Promise<void> => {
      if (method === 'observer') progress = args;
      if (method !== 'write' || !(args[0] as Write[])[0]?.isSecondHalf) observe();
      if (method === 'observer') return;
      const run = tree[method] as (...args: unknown[]) => Promise<unknown>;
      port.postMessage([id, await run(...args)] satisfies Result);
    };
    port.on('message', (call: Call) => {
      answer(call).catch((error: unknown) => {
        port.removeAllListeners('message');
        reject(error);
      });
    });
  });
}

/** Returns the tree that `serveTree` offers on the other side of a port. */
export function portTree(port: MessagePort, requestBytesMax: number): LiveTree {
  const pending = new Map<number, (value: never) => void>();
  let lastId = 0;
  let reported = { name: '', timeMs: 0 };
  port.on('message', ([id, value]: Result) => {
    pending.get(id)?.(value as never);
    pending.delete(id);
  });
  const call = <Value>(method: Method, ...args: unknown[]): Promise<Value> =>
    new Promise((resolve) => {
      pending.set(++lastId, resolve);
      port.postMessage([lastId, method, args] satisfies Call);
    });
  return {
    chroot: '',
    requestBytesMax,
    observer(phase, done) {
      const [{ name }, timeMs] = [phase, performance.now()];
      if (name === reported.name && timeMs - reported.timeMs < adminLimits.progressMs) return;
      reported = { name, timeMs };
      port.postMessage([0, 'observer', [phase, done]] satisfies Call);
    },
    sync: () => call('sync'),
    read: (paths, withData) => call('read', paths, withData),
    children: (path, after) => call('children', path, after),
    write: (writes) => call('write', writes),
  };
}
