import assert from 'node:assert/strict';
import { test } from 'node:test';
import { emptyDraft } from './configuration/settings/draft.ts';
import { loadSecurity } from './load-security.ts';
import { silentLog } from './logging/log.ts';

async function warningsOf(host: string | null, port: number | null): Promise<string> {
  const { server } = emptyDraft();
  Object.assign(server.listener, { host, port });
  const warnings: string[] = [];
  const security = await loadSecurity(server, {
    ...silentLog,
    warn: (text) => warnings.push(text),
  });
  security.close();
  return warnings.join('\n');
}

test('only a plain client port on all interfaces causes a warning', async () => {
  assert.match(await warningsOf(null, 2181), /^clientPort .* without TLS on all interfaces.*$/);
  assert.equal(await warningsOf('127.0.0.1', 2181), '');
  assert.equal(await warningsOf(null, null), '');
});
