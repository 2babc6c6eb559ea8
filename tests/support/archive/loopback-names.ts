import dns from 'node:dns';
import type { TestContext } from 'node:test';

/**
 * Replaces DNS in this process: names below `.test` are 127.0.0.1, and no other exists. Returns the
 * names that are looked up from now on.
 */
export function replaceDns(t: TestContext): string[] {
  const names: string[] = [];
  type Done = (error: Error | null, addresses?: dns.LookupAddress[]) => void;
  t.mock.method(dns, 'lookup', (name: string, _: object, done: Done) => {
    names.push(name);
    if (name.endsWith('.test')) process.nextTick(done, null, [{ address: '127.0.0.1', family: 4 }]);
    else process.nextTick(done, new Error(`no such host: ${name}`));
  });
  return names;
}
