import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Perms } from '@meerkat/protocol';
import { FormerAcls } from './former-acls.ts';

test('a full memory drops old ACLs, and never claims to be complete where one is missing', () => {
  const acl = [{ perms: Perms.all, id: { scheme: 'sasl', id: 'ann' } }];
  const former = new FormerAcls(5000);
  // Three ACLs for each transaction, so that a half can end within one.
  const zxidOf = (index: number): number => 1 + Math.floor(index / 3);
  former.begin(0);
  for (let added = 0; added < 99; added++) {
    former.add(`/${added}`, acl, zxidOf(added));
    const since = former.completeSinceZxid;
    for (let index = 0; index <= added; index++) {
      assert.deepEqual(former.after(`/${index}`, since), zxidOf(index) > since ? [acl] : []);
    }
    assert.ok(since < zxidOf(added));
  }
  assert.deepEqual(former.after('/0', 0), []);
});
