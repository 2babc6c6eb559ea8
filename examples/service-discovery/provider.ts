import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { runWithSession } from 'meerkat/client';
import { ServiceRegistration } from 'meerkat/client/recipes';

/* An HTTP server that registers itself. Arguments: connect string, base path, id. */

const [connectString = '', basePath = '', id = ''] = process.argv.slice(2);
const server = createServer((_request, response) => response.end(`hello from ${id}\n`));
await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
const { port } = server.address() as AddressInfo;

// An outage may end the session. The provider then registers again.
await runWithSession(
  connectString,
  async (zk, signal) => {
    await using registration = await ServiceRegistration.start(
      zk,
      basePath,
      { name: 'greeter', id, address: '127.0.0.1', port },
      { health: { check: () => server.listening } },
    );
    process.send?.('registered');
    const ended = AbortSignal.any([signal, registration.failed]);
    if (!ended.aborted) await once(ended, 'abort');
    // `runWithSession` restarts the function after the end of a session only.
    throw ended.reason;
  },
  { sessionTimeoutMs: 4000 },
);
