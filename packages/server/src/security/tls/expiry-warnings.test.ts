import assert from 'node:assert/strict';
import test from 'node:test';
import { defaultTlsSettings } from '../../configuration/settings/tls-defaults.ts';
import { silentLog } from '../../logging/log.ts';
import { ExpiryWarnings } from './expiry-warnings.ts';

test('each certificate causes one line 30, 7 and 1 days before its expiry, and one after', () => {
  const dayMs = 86_400_000;
  const logged: string[] = [];
  let day = 0;
  const warnings = new ExpiryWarnings(defaultTlsSettings('ssl.'), {
    ...silentLog,
    warn: () => logged.push(`warn ${day}`),
    error: () => logged.push(`error ${day}`),
  });
  for (; day < 110; day += 0.5) warnings.check(100 * dayMs, day * dayMs);
  warnings.check(120 * dayMs, day * dayMs);
  assert.deepEqual(logged, ['warn 70', 'warn 93', 'warn 99', 'error 100', 'warn 110']);
});
