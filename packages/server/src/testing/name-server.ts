import dns from 'node:dns';
import { isIP } from 'node:net';
import type { TestContext } from 'node:test';

/** Replaces DNS for a test: all names have the loopback address while its state is `up`. */
export function mockNameServer(t: TestContext): { state: 'up' | 'failing' | 'silent' } {
  const server: ReturnType<typeof mockNameServer> = { state: 'up' };
  const { lookup } = dns;
  t.mock.method(dns, 'lookup', (host: string, ...rest: unknown[]) => {
    if (isIP(host) !== 0) return void Reflect.apply(lookup, dns, [host, ...rest]);
    const done = rest.at(-1) as (error: Error | null, found?: dns.LookupAddress[]) => void;
    if (server.state === 'up')
      queueMicrotask(() => done(null, [{ address: '127.0.0.1', family: 4 }]));
    if (server.state === 'failing')
      queueMicrotask(() => done(Object.assign(new Error('no answer'), { code: 'EAI_AGAIN' })));
  });
  return server;
}
