import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { connect } from '@meerkat/client';
import { startAdminEnsemble } from '../../support/admin/admin-servers.ts';
import { request } from '../../support/admin/http.ts';
import { namesOf, previousFilesIn, restore, snapshot } from '../../support/admin/snapshots.ts';
import { superuserKey } from '../../support/admin/superuser.ts';

test('restored members wait for a restart, and a member that was down takes their data', async (t) => {
  await checkRestoredEnsemble(t, () => {});
});

test('a restore is complete if members crash before they have moved their old files', async (t) => {
  await checkRestoredEnsemble(t, (dataDirectory) => {
    const previous = join(dataDirectory, previousFilesIn(dataDirectory));
    cpSync(previous, join(dataDirectory, 'version-2'), { recursive: true });
  });
});

/** Restores two of three members. The third one returns when they have logged a new transaction. */
async function checkRestoredEnsemble(
  t: TestContext,
  changeFiles: (dataDirectory: string) => void,
): Promise<void> {
  // A leader then prefers its logs to a snapshot.
  const config = { ...superuserKey, snapshotSizeFactor: 1_000_000 };
  const { ensemble, urlOf } = await startAdminEnsemble(t, { config });
  const { id, connectString } = await ensemble.leader();
  const zk = await connect(connectString);
  await zk.create('/kept', '');
  const { bytes } = await snapshot(urlOf(id));
  await zk.create('/later', '');
  await zk.close();
  await ensemble.untilEqual();
  await ensemble.member(3).kill();
  for (const restored of [1, 2]) {
    assert.equal((await restore(urlOf(restored), bytes)).json().restart_required, true);
    assert.equal((await request(`${urlOf(restored)}/health/ready`)).status, 503);
  }
  await ensemble.member(1).stop();
  assert.equal(ensemble.member(1).ending, 0);
  await ensemble.kill();
  for (const member of ensemble.members.slice(0, 2)) {
    changeFiles(member.dataDirectory);
    member.start();
  }
  await ensemble.untilServing();
  await (await connect(ensemble.member(1).connectString)).close();
  await ensemble.start();
  for (const member of ensemble.members) {
    const reader = await connect(member.connectString);
    const names = await namesOf(reader);
    await reader.close();
    assert.deepEqual(names, ['kept', 'zookeeper']);
  }
}
