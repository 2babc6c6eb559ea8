import assert from 'node:assert/strict';
import {
  copyFileSync,
  readFileSync,
  renameSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { connect, NoNodeError } from '@meerkat/client';
import { startAdminServer } from '../support/admin/admin-servers.ts';
import { request } from '../support/admin/http.ts';
import { fourLetterWord } from '../support/four-letter-words.ts';
import { runMeerkat } from '../support/meerkat.ts';
import { temporaryDirectory } from '../support/paths.ts';
import { until } from '../support/until.ts';

async function start(t: TestContext, config = {}) {
  const file = join(temporaryDirectory('audit'), 'audit.log');
  const keys = { 'audit.enable': 'true', 'audit.file': file, ...config };
  const { server, url } = await startAdminServer(keys);
  t.after(() => server.stop());
  const clientOf = async (...auths: string[]) => {
    const auth = auths.map((each) => ({ scheme: 'digest', auth: each }));
    const zk = await connect(server.connectString, { auth });
    t.after(() => zk.close());
    return zk;
  };
  const logWith = (part: string) =>
    until(`the audit log has ${part}`, () => {
      const text = readFileSync(file, { encoding: 'utf8', flag: 'a+' });
      return text.includes(part) && text;
    });
  return { server, url, file, clientOf, logWith };
}

test('the audit log follows each kind of rotation by another program', async (t) => {
  const { server, file, clientOf, logWith } = await start(t);
  const zk = await clientOf();
  const write = async (path: string) => {
    await zk.create(path);
    return logWith(`znode=${path}\t`);
  };
  await write('/first');
  renameSync(file, `${file}.1`);
  writeFileSync(file, '');
  assert.match(await write('/created'), /^[^\n]*znode=\/created\t[^\n]*\n$/);

  copyFileSync(file, `${file}.2`);
  await write('/not-copied');
  truncateSync(file);
  const lines = (await write('/truncated')).trimEnd().split('\n');
  assert.match(lines[0] ?? '', new RegExp(`fileTruncated\trepeated=${lines.length - 2}\t`));
  assert.match(lines.at(-2) ?? '', /znode=\/not-copied/);

  rmSync(file);
  assert.match(await write('/deleted'), /^[^\n]*operation=fileDeleted/);
  await until('both are logged', () => /was truncated.*was deleted/s.test(server.log));
});

test('a flood of writes loses no audit event', async (t) => {
  const { server, clientOf } = await start(t, {
    'audit.maxFiles': 2,
    'audit.maxFileSizeInKb': 4096,
  });
  const flooders = await Promise.all(Array.from({ length: 8 }, () => clientOf()));
  // Escaping makes these lines slow to write.
  const path = `/${'\\'.repeat(900_000)}`;
  const refusals = flooders.flatMap((zk) => Array.from({ length: 4 }, () => zk.delete(path)));
  await Promise.all(refusals.map((each) => assert.rejects(each, NoNodeError)));
  assert.match(await fourLetterWord(server.port, 'mntr'), /^zk_meerkat_audit_dropped_events\t0$/m);
});

test('meerkat status counts the events that the audit log lacks', async (t) => {
  const { url, logWith } = await start(t, { 'audit.format': 'json' });
  const status = async () => (await runMeerkat(['status', '--url', url])).stdout;
  assert.doesNotMatch(await status(), /audit log/);
  await until('refusals exceed their limit', async () => {
    const refuse = () =>
      request(`${url}/api/v1/sign-in`, { headers: { authorization: 'other x' } });
    await Promise.all(Array.from({ length: 20 }, refuse));
    return /audit_dropped_events" : [1-9]/.test((await request(`${url}/commands/mntr`)).text);
  });
  assert.match(await status(), /Events are missing in the audit log of/);
  await logWith('eventsDropped');
});

test('a password in the place of a name reaches neither a log nor an answer', async (t) => {
  const { server, url, clientOf, logWith } = await start(t, { 'audit.format': 'json' });
  const zk = await clientOf('hunter2', `hunter2${'x'.repeat(100)}`, 'ann:hunter2');
  for (const [scheme, id] of [
    ['digest', 'hunter2'],
    ['digets', 'ann:hunter2'],
  ] as const) {
    await assert.rejects(zk.setAcl('/', [{ scheme, id, perms: 31 }]));
  }
  const headers = { authorization: 'digest hunter2' };
  const { text } = await request(`${url}/api/v1/znodes/a`, { method: 'PUT', headers, json: {} });
  await request(`${url}/commands/snapshot`, { headers });
  await zk.create('/last', 'hunter2');
  const log = await logWith('/last');
  assert.match(log, /"digest:\*\*\*","digest:ann"/);
  assert.doesNotMatch(log + server.log + text, /hunter2/);
});
