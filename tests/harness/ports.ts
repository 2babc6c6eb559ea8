import { createServer } from 'node:net';

/** Below the range of ephemeral ports, so that no outgoing connection uses one. */
const firstPort = 10_000;
const portCount = 20_000;
const given = new Set<number>();

/**
 * Returns a free port outside of the range of ephemeral ports, and a different one for each call.
 */
export async function quietPort(host = '127.0.0.1'): Promise<number> {
  for (;;) {
    const port = firstPort + Math.floor(Math.random() * portCount);
    if (given.has(port) || !(await isFree(port, host))) continue;
    given.add(port);
    return port;
  }
}

function isFree(port: number, host: string): Promise<boolean> {
  return new Promise((resolve) => {
    const probe = createServer();
    probe.once('error', () => resolve(false));
    probe.listen(port, host, () => probe.close(() => resolve(true)));
  });
}
