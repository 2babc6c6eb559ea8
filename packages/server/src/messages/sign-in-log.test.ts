import assert from 'node:assert/strict';
import test from 'node:test';
import { publicId } from '@meerkat/engine';
import type { Id } from '@meerkat/protocol';
import type { AuditEvent } from '../logging/auditor.ts';
import { createLog } from '../logging/create-log.ts';
import { silentLog } from '../logging/log.ts';
import { logSignIns } from './sign-in-log.ts';

const shown = (id: Id): Id => publicId(new Map(), id);

test('the first digest in clear text from another host causes a warning, without the hash', () => {
  const lines: string[] = [];
  const log = createLog({ format: 'json', level: 'debug', write: (line) => lines.push(line) });
  const events = logSignIns(log, shown);
  for (const address of ['127.0.0.2', '::1', '10.0.0.1', '10.0.0.2', '10.0.0.3']) {
    const client = { address, port: 1, secure: address === '10.0.0.1', authIds: [], session: null };
    events.onSignIn(client, { scheme: 'digest', id: 'ann:HASH' }, false);
  }
  assert.deepEqual(lines.join('').match(/(?<="address":")[^"]*(?=.*clear text)/g), ['10.0.0.2']);
  assert.doesNotMatch(lines.join(), /HASH/);
});

test('made-up digest names cause short audit events, at a limited rate before admission', () => {
  const recorded: AuditEvent[] = [];
  const events = logSignIns(
    {
      ...silentLog,
      audit: { record: (_, event) => recorded.push(event) },
    },
    shown,
  );
  const proved = { scheme: 'x509', id: `CN=${'a'.repeat(100)}` };
  const madeUp = () => ({ scheme: 'digest', id: `${'b'.repeat(1000)}:HASH` });
  const authIds = [proved, ...Array.from({ length: 60 }, madeUp)];
  const client = {
    address: '::1',
    port: 1,
    secure: true,
    authIds,
    session: null,
    mustSignIn: true,
  };
  events.onSignIn(client, madeUp(), false);
  events.onSignIn(client, proved, false);
  events.onSignIn({ ...client, mustSignIn: false }, madeUp(), false);
  assert.deepEqual(
    recorded.map(({ isLimited }) => isLimited),
    [true, false, false],
  );
  events.onSignInFailed(client, null, 'reason');
  events.onRefused(client, 'reason');
  for (const text of recorded.map((event) => JSON.stringify(event))) {
    assert.ok(text.length < 1000 && text.includes(proved.id), text);
  }
});
