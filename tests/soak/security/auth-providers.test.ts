import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { ErrorCode } from '@meerkat/protocol';
import { operations as op } from '@meerkat/simulator';
import { digestId } from '../../support/clients.ts';
import { Ensemble } from '../../support/ensemble.ts';
import { repositoryRoot } from '../../support/paths.ts';
import { withServer } from '../../support/server-process.ts';
import { WireClient } from '../../support/wire-client.ts';

/** Installs the provider of docs/reference/security.md beside a member's zoo.cfg. */
function installExample(directory: string): void {
  const page = readFileSync(join(repositoryRoot, 'docs/reference/security.md'), 'utf8');
  writeFileSync(join(directory, 'teams.mjs'), /```js\n(.*?)```/s.exec(page)?.[1] ?? '');
  const owners = ['shop/orders', 'bank/loans'].map((id) => [
    createHash('sha256').update(`token of ${id}`).digest('hex'),
    id,
  ]);
  writeFileSync(join(directory, 'tokens.json'), JSON.stringify(Object.fromEntries(owners)));
  appendFileSync(join(directory, 'zoo.cfg'), 'authProvider.1=./teams.mjs\n');
}

test('the documented provider works through a follower once the leader has it too', async (t) => {
  const ensemble = await Ensemble.of(t, { voters: ['meerkat', 'meerkat'] });
  const [follower, leader] = [ensemble.member(1), ensemble.member(2)];
  async function errorOf(token: string, request: op.Operation): Promise<number> {
    const client = await WireClient.open(follower.port);
    const { err } = await client.call(op.auth('team', token));
    return err === ErrorCode.ok ? (await client.call(request)).err : err;
  }
  const create = op.create('/shop', { acl: op.acl('team', 'shop/*') });

  installExample(follower.directory);
  await ensemble.start(2);
  const warning =
    'follower 1 has the authentication schemes digest(SHA1),ip,team, but this server has digest(SHA1),ip,';
  await leader.until('warns', async () => leader.log.includes(warning));
  assert.equal(await errorOf('token of shop/orders', create), ErrorCode.invalidAcl);

  for (const member of ensemble.members) await member.stop();
  installExample(leader.directory);
  await ensemble.start(2);
  assert.equal(await errorOf('token of shop/orders', create), ErrorCode.ok);
  for (const request of [op.getData('/shop'), op.setData('/shop', '')]) {
    assert.equal(await errorOf('token of shop/orders', request), ErrorCode.ok);
    assert.equal(await errorOf('token of bank/loans', request), ErrorCode.noAuth);
    assert.equal(await errorOf('a guess', request), ErrorCode.authFailed);
  }
  const invalid = op.create('/other', { acl: op.acl('team', '*') });
  assert.equal(await errorOf('token of shop/orders', invalid), ErrorCode.invalidAcl);
});

test('only digests of digestAlg match', async () => {
  const config = { 'DigestAuthenticationProvider.digestAlg': 'SHA-512/256' };
  await withServer({ config }, async ({ port }) => {
    const ann = await WireClient.open(port, ['ann:a']);
    for (const hash of ['sha1', 'sha512-256']) {
      await ann.succeed(op.create(`/${hash}`, { acl: op.acl('digest', digestId('ann:a', hash)) }));
    }
    await ann.succeed(op.getData('/sha512-256'));
    assert.equal((await ann.call(op.getData('/sha1'))).err, ErrorCode.noAuth);
  });
});
