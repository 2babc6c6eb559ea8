import assert from 'node:assert/strict';
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import type { Admin } from '../channel/admin.ts';
import { SessionDirectory } from './session-directory.ts';

test('a restarted member finds the client of a session that had moved to it', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'meerkat-'));
  const id = '0x200000000000001';
  const client = { address: '10.0.0.1', port: 4000, users: [] };
  await writeFile(join(folder.path, 'sessions.log'), `${JSON.stringify({ id, ...client })}\n`);
  const main = { on() {}, ask: async () => {} };
  const admin = { main, settings: { serverId: 1, dataDir: folder.path } };
  const directory = new SessionDirectory(admin as unknown as Admin);
  assert.equal((await directory.find([id])).size, 0);
  assert.deepEqual([...(await directory.findFormer([id]))], [[id, client]]);
});
