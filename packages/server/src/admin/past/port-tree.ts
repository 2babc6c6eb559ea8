/** Lends the session of a request to another thread. */
import type { MessagePort } from 'node:worker_threads';
import type { LiveTree } from '@meerkat/archive';

type Method = Exclude<keyof LiveTree, 'requestBytesMax'>;
type Call = readonly [id: number, method: Method, argument: unknown];
type Result = readonly [id: number, value: unknown];

/**
 * Answers the calls of a `portTree`. Rejects with the first failure. That call gets no answer, so
 * the caller has to stop the other thread.
 */
export function serveTree(tree: LiveTree, port: MessagePort): Promise<never> {
  return new Promise((_, reject) => {
    port.on('message', ([id, method, argument]: Call) => {
      const run = tree[method] as (argument: unknown) => Promise<unknown>;
      run(argument).then((value) => port.postMessage([id, value] satisfies Result), reject);
    });
  });
}

/** Returns the tree that `serveTree` offers on the other side of a port. */
export function portTree(port: MessagePort, requestBytesMax: number): LiveTree {
  const pending = new Map<number, (value: never) => void>();
  let lastId = 0;
  port.on('message', ([id, value]: Result) => {
    pending.get(id)?.(value as never);
    pending.delete(id);
  });
  const call = <Value>(method: Method, argument?: unknown): Promise<Value> =>
    new Promise((resolve) => {
      pending.set(++lastId, resolve);
      port.postMessage([lastId, method, argument] satisfies Call);
    });
  return {
    requestBytesMax,
    sync: () => call('sync'),
    read: (path) => call('read', path),
    children: (path) => call('children', path),
    write: (writes) => call('write', writes),
  };
}
