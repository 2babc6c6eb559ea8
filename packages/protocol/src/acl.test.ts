import assert from 'node:assert/strict';
import { test } from 'node:test';
import { creatorAllAcl, formatAcl, formatPerms, openAclUnsafe } from './acl.ts';
import { JuteWriter } from './jute/jute-writer.ts';
import { type Acl, writeAcl } from './records/generated.ts';

test('the predefined ACLs have the bytes of Java', () => {
  assert.deepEqual(openAclUnsafe.map(formatAcl), ['world:anyone:cdrwa']);
  assert.deepEqual(creatorAllAcl.map(formatAcl), ['auth::cdrwa']);
  const hex = (acls: readonly Acl[]): string => {
    const writer = new JuteWriter(64);
    writer.writeInt(acls.length);
    for (const acl of acls) writeAcl(writer, acl);
    return Buffer.from(writer.toBytes()).toString('hex');
  };
  const anyone = '00000005776f726c6400000006616e796f6e65';
  assert.equal(hex(openAclUnsafe), `000000010000001f${anyone}`);
  assert.equal(hex(creatorAllAcl), '000000010000001f000000046175746800000000');
});

test('permissions are formatted as letters', () => {
  assert.equal(formatPerms(0), '');
  assert.equal(formatPerms(31), 'cdrwa');
  assert.equal(formatPerms(1 | 16), 'ra');
  assert.equal(formatPerms(64), '');
});
