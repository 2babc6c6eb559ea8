import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { connect } from '@meerkat/client';
import { startAdminServer } from '../../support/admin/admin-servers.ts';
import { ApiUser, accepted, aclFor, refused } from '../../support/admin/api-user.ts';
import { superuserKey } from '../../support/admin/superuser.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { until } from '../../support/until.ts';

test('the API replaces an ACL', async (suite) => {
  const auditFile = join(temporaryDirectory('audit'), 'audit.log');
  const audit = { 'audit.enable': 'true', 'audit.file': auditFile };
  const { server, url } = await startAdminServer({ ...superuserKey, ...audit });
  suite.after(() => server.stop());
  const auth = [{ scheme: 'digest', auth: 'super:s3' }];
  const zk = await connect(server.connectString, { auth });
  suite.after(() => zk.close());
  const anonymous = new ApiUser(url);
  const ann = anonymous.as('ann:a');
  /** @param entries as in `digest ann:x cdrwa` */
  const put = (path: string, entries: string[], { user = ann, version = '*', ...more } = {}) => {
    const acl = entries.map((entry) => {
      const [scheme, id, permissions] = entry.split(' ');
      return { scheme, id, permissions };
    });
    const headers = version === '' ? {} : { 'if-match': version };
    return user.send('PUT', `/acls${path}`, { json: { acl, ...more }, headers });
  };
  const aclOf = async (path: string) => (await zk.getAcl(path)).acl;
  const own = 'digest ann:x cdrwa';

  await suite.test('masked hashes are kept, and the change is audited', async () => {
    await zk.create('/kept', '', { acl: [...aclFor('ann:a'), ...aclFor('bob:b', 'r')] });
    await accepted(put('/kept', ['digest bob:x rw', own], { version: '0' }));
    assert.deepEqual(await aclOf('/kept'), [...aclFor('bob:b', 'rw'), ...aclFor('ann:a')]);
    await until('the audit log has the change', () =>
      readFileSync(auditFile, 'utf8')
        .split('\n')
        .some((line) => /setAcl/i.test(line) && line.includes('/kept')),
    );
  });

  await suite.test(
    'a mask that stands for no hash, or for one of several, is refused',
    async () => {
      const acl = [...aclFor('ann:a'), ...aclFor('bob:old', 'r'), ...aclFor('bob:new', 'w')];
      await zk.create('/two', '', { acl });
      await refused(put('/two', [own, 'digest eve:x r']), 400, 'INVALIDACL');
      await refused(put('/two', [own, 'digest bob:x w']), 400, 'INVALIDACL');
      await accepted(put('/two', [own, 'digest bob:x r', 'digest bob:x w']));
      assert.deepEqual(await aclOf('/two'), acl);
    },
  );

  await suite.test('the version, the permission and the entries are checked', async () => {
    await zk.create('/checked', '', { acl: [...aclFor('ann:a'), ...aclFor('bob:b', 'r')] });
    await refused(put('/checked', [own], { version: '1' }), 412, 'BADVERSION');
    await refused(put('/checked', [own], { version: '' }), 428, 'VERSIONREQUIRED');
    await refused(put('/checked', [own], { user: anonymous }), 401, 'NOTSIGNEDIN');
    await refused(put('/checked', [own], { user: anonymous.as('bob:b') }), 403, 'NOAUTH');
    await refused(put('/checked', [own, 'ip nonsense r']), 400, 'INVALIDACL');
    await refused(put('/checked', []), 400, 'BADARGUMENTS');
    await refused(put('/missing', [own]), 404, 'NONODE');
    assert.equal((await zk.getAcl('/checked')).stat.aversion, 0);
  });

  await suite.test('a visitor loses READ or ADMIN only after saying so', async () => {
    await zk.create('/own', '', { acl: aclFor('ann:a') });
    for (const entry of ['digest ann:x cdrw', 'digest ann:x a', 'ip 10.0.0.0/8 cdrwa'])
      await refused(put('/own', [entry]), 409, 'LOCKOUT');
    for (const entry of ['ip 127.0.0.0/8 ra', 'auth  ra']) await accepted(put('/own', [entry]));
    const confirmed = { user: ann, lockOut: true };
    await accepted(put('/own', ['world anyone r'], confirmed));
    await accepted(put('/own', ['ip 10.0.0.1 r'], { user: anonymous.as('super:s3') }));
  });
});
