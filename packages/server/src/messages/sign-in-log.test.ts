import assert from 'node:assert/strict';
import test from 'node:test';
import { createLog } from '../logging/create-log.ts';
import { logSignIns } from './sign-in-log.ts';

test('the first digest in clear text from another host causes a warning, without the hash', () => {
  const lines: string[] = [];
  const log = createLog({ format: 'json', level: 'debug', write: (line) => lines.push(line) });
  const events = logSignIns(log);
  for (const address of ['127.0.0.2', '::1', '10.0.0.1', '10.0.0.2', '10.0.0.3']) {
    const client = { address, port: 1, secure: address === '10.0.0.1', authIds: [], session: null };
    events.onSignIn(client, { scheme: 'digest', id: 'ann:HASH' }, false);
  }
  assert.deepEqual(lines.join('').match(/(?<="address":")[^"]*(?=.*clear text)/g), ['10.0.0.2']);
  assert.doesNotMatch(lines.join(), /HASH/);
});
