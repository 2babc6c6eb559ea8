import assert from 'node:assert/strict';
import test from 'node:test';
import { silentLog } from '../../logging/log.ts';
import { ExpiryWarnings, type OwnChain } from './expiry-warnings.ts';

const dayMs = 86_400_000;

function chain(lastDay: number, key = 'ssl.quorum.keyStore'): OwnChain {
  return { keyStore: { key, location: 'member.pem' }, expiresMs: lastDay * dayMs };
}

test('each certificate causes one line 30, 7 and 1 days before its expiry, and one after', () => {
  const logged: string[] = [];
  let day = 0;
  const warnings = new ExpiryWarnings({
    ...silentLog,
    warn: () => logged.push(`warn ${day}`),
    error: () => logged.push(`error ${day}`),
  });
  for (; day < 110; day += 0.5) warnings.check([chain(100)], day * dayMs);
  warnings.check([chain(120)], day * dayMs);
  assert.deepEqual(logged, ['warn 70', 'warn 93', 'warn 99', 'error 100', 'warn 110']);
});

test('each key store has its own lines, and one that serves both roles has them once', () => {
  const linesOf = (...chains: OwnChain[]): string[] => {
    const logged: string[] = [];
    const warnings = new ExpiryWarnings({ ...silentLog, warn: (line) => logged.push(line) });
    for (const day of [0, 1]) warnings.check(chains, day * dayMs);
    return logged;
  };
  const common = 'a certificate in ssl.quorum.keyStore.location expires within 30 days; renew it';
  assert.deepEqual(linesOf(chain(20), chain(20)), [common]);
  assert.deepEqual(linesOf(chain(20), chain(5, 'ssl.quorum.client.keyStore')), [
    common,
    'a certificate in ssl.quorum.client.keyStore.location expires within 7 days; renew it',
  ]);
});
