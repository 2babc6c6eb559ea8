// Simulations with promises depend on the event loop in two ways, which differ between Node and
// browsers.

/** Resolves in a later task of the event loop, when all pending promise reactions have run. */
export function settlePromises(): Promise<void> {
  return new Promise((resolve) => (platform.setImmediate ?? postTask)(resolve));
}

/** Reports promises that are rejected without a handler, until the returned function is called. */
export function onUnhandledRejection(report: (reason: unknown) => void): () => void {
  const { process: node } = platform;
  if (node !== undefined) {
    node.on('unhandledRejection', report);
    return () => node.off('unhandledRejection', report);
  }
  const listener = (event: Event): void => report(Reflect.get(event, 'reason'));
  platform.addEventListener?.('unhandledrejection', listener);
  return () => platform.removeEventListener?.('unhandledrejection', listener);
}

/** The globals of Node.js that are used here. The web pages are checked without its types. */
interface NodeGlobals {
  setImmediate(task: () => void): unknown;
  process: Record<'on' | 'off', (event: string, listener: (reason: unknown) => void) => unknown>;
}

const platform: Partial<NodeGlobals & EventTarget> = globalThis;

/** One for each simulation that waits. */
const tasks: (() => void)[] = [];
let channel: InstanceType<typeof MessageChannel> | null = null;

/** Browsers delay timers by 4 ms, and much longer in hidden tabs. They do not delay messages. */
function postTask(task: () => void): void {
  if (channel === null) {
    channel = new MessageChannel();
    Object.assign(channel.port1, { onmessage: () => tasks.shift()?.() });
  }
  tasks.push(task);
  channel.port2.postMessage(null);
}
