import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { ChangesPage, Znode } from '@meerkat/api';
import { connect } from '@meerkat/client';
import { startAdminEnsemble } from '../../support/admin/admin-servers.ts';
import { ApiUser, accepted, refused } from '../../support/admin/api-user.ts';
import { EventReader } from '../../support/admin/event-reader.ts';
import { newestLog } from '../../support/log-files.ts';
import type { ServerProcess } from '../../support/server-process.ts';

test('the API of an ensemble shows each committed change, and no other', async (t) => {
  // The leader keeps its role while its followers are paused.
  const config = { 'admin.writes': 'open', syncLimit: 240 };
  const { ensemble, urlOf } = await startAdminEnsemble(t, { config });
  const apiOf = ({ id }: ServerProcess): ApiUser => new ApiUser(urlOf(id));
  const leader = await ensemble.leader();
  const [one, other] = ensemble.members.filter((member) => member !== leader);
  assert.ok(one !== undefined && other !== undefined);

  await t.test('a stream resumes on another member with each change once, in order', async () => {
    const first = await EventReader.open(apiOf(one), 'path=/app');
    await accepted(apiOf(one).create('/app'), 201);
    assert.deepEqual(await first.take(1), ['create /app 0']);
    first.close();
    for (const data of ['a', 'b', 'c']) await accepted(apiOf(one).set('/app', data));
    const resuming = apiOf(other).with({ headers: { 'last-event-id': first.lastId } });
    const second = await EventReader.open(resuming, 'path=/app&after=0x0');
    await accepted(apiOf(one).delete('/app'));
    assert.deepEqual(await second.take(4), [
      'set /app 1',
      'set /app 2',
      'set /app 3',
      'delete /app',
    ]);
    second.close();
  });

  await t.test(
    'a proposal without a quorum is never shown, before or after the election',
    async () => {
      const api = apiOf(leader);
      const zk = await connect(leader.connectString);
      t.after(() => zk.close());
      for (const path of ['/p', '/p/a', '/p/b', '/p/b/c']) await zk.create(path, 'old');
      const stream = await EventReader.open(api, 'path=/p');
      const past = async (): Promise<unknown[]> =>
        (await api.get<ChangesPage>('/changes?path=/p')).changes.map(({ zxid }) => zxid);
      const committed = await past();
      assert.equal(committed.length, 4);
      await ensemble.untilEqual();
      await Promise.all([one.pause(), other.pause()]);
      const lost = assert.rejects(
        zk.multi([
          { op: 'delete', path: '/p/b/c' },
          { op: 'setData', path: '/p/a', data: 'uncommitted' },
        ]),
      );
      const log = newestLog(join(leader.dataDirectory, 'version-2'));
      await leader.until('the proposal', async () => readFileSync(log).includes('uncommitted'));
      assert.deepEqual(await past(), committed);

      const zxid = await leader.zxid();
      await Promise.all([one.kill(), other.kill(), lost]);
      await zk.close();
      assert.deepEqual(await stream.next('end'), { reason: 'unavailable' });
      // The proposal stays out of the tree.
      assert.equal((await api.get<Znode>('/znodes/p/a')).data, 'old');
      await api.get<Znode>('/znodes/p/b/c');
      await refused(api.send('GET', '/events'), 503, 'NOTSERVING');
      await refused(api.send('GET', `/changes/0x${(zxid + 1).toString(16)}/1`), 404, 'NOTFOUND');
      const pastOf = (at: string) => `/past/znodes/p/a?at=${at}`;
      await refused(api.send('GET', pastOf(`0x${(zxid + 1).toString(16)}`)), 404, 'NOTFOUND');
      assert.equal((await api.get<Znode>(pastOf('2999-01-01'))).data, 'old');
      await refused(api.set('/p', 'x'), 503, 'NOTSERVING');
      assert.equal((await api.get<Znode>('/znodes/p')).data, 'old');
      assert.deepEqual(await past(), committed);

      await leader.kill();
      leader.start();
      await leader.untilUp();
      for (const path of ['/znodes/p/a', '/znodes/p/b?children', '/znodes/p/b/c', '/changes']) {
        await refused(api.send('GET', path), 503, 'NOTSERVING');
      }

      await leader.kill();
      for (const member of [one, other]) member.start();
      await Promise.all([one.untilServing(), other.untilServing()]);
      leader.start();
      await leader.untilServing();
      await accepted(api.set('/p', 'new'));
      assert.equal((await api.get<Znode>('/znodes/p/a')).data, 'old');
      const resumed = await EventReader.open(
        apiOf(await ensemble.leader()),
        `path=/p&after=${stream.lastId}`,
      );
      assert.deepEqual(await resumed.take(1), ['set /p 1']);
      resumed.close();
      assert.deepEqual(
        (await past()).filter((each) => !committed.includes(each)),
        [resumed.lastId],
      );
    },
  );
});
