import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Acl, JuteError, JuteReader, JuteWriter, utf8, writeAcl } from '@meerkat/protocol';
import { crc32 } from '../../base/checksums.ts';
import { continueHash } from '../memory/path-index.ts';
import { AclTable, openAcl, openAclBytes, openAclId, unknownAclId } from './acl-table.ts';

const ipAcl: readonly Acl[] = [{ perms: 3, id: { scheme: 'ip', id: '10.0.0.1' } }];
const digestAcl: readonly Acl[] = [{ perms: 31, id: { scheme: 'digest', id: 'user:猫' } }];

function toWire(acls: readonly Acl[]): Uint8Array {
  const writer = new JuteWriter();
  writer.writeInt(acls.length);
  for (const acl of acls) writeAcl(writer, acl);
  return writer.toBytes();
}

test('the open ACL and null have the number -1 and no entry', () => {
  const table = new AclTable();
  assert.equal(table.convertAcls(null), openAclId);
  assert.equal(
    table.convertAcls([{ perms: 31, id: { scheme: 'world', id: 'anyone' } }]),
    openAclId,
  );
  assert.equal(table.fromWire(openAclBytes, 0, openAclBytes.length), openAclId);
  assert.deepEqual(toWire(openAcl), openAclBytes);
  assert.equal(table.get(openAclId), openAcl);
  assert.equal(table.size, 0);
  const nullVector = new Uint8Array([255, 255, 255, 255]);
  assert.equal(table.fromWire(nullVector, 0, 4), openAclId);
});

test('numbers begin again after 2^31, without those that are in use or were just released', () => {
  const aclOf = (perms: number): Acl[] => [{ perms, id: { scheme: 'ip', id: '10.0.0.1' } }];
  const table = new AclTable();
  for (const [perms, id] of [1, 2, 3, 2 ** 31 - 2].entries()) {
    const writer = new JuteWriter();
    writer.writeLongFromDouble(id);
    const wire = toWire(aclOf(perms));
    writer.writeBytes(wire, 0, wire.length);
    table.load(new JuteReader(writer.toBytes()));
    table.addUsage(id);
  }
  assert.deepEqual([table.convertAcls(aclOf(10)), table.convertAcls(aclOf(11))], [2 ** 31 - 1, 4]);
  assert.deepEqual([table.get(1), table.get(4)], [aclOf(0), aclOf(11)]);
  const writer = new JuteWriter();
  table.serialize(writer);
  const loaded = new AclTable();
  loaded.deserialize(new JuteReader(writer.toBytes()));
  loaded.removeUsage(2);
  assert.equal(loaded.convertAcls(aclOf(12)), 5);
});

test('equal ACLs share a number while they are used, and get another one later', () => {
  const table = new AclTable();
  const id = table.convertAcls(ipAcl);
  const wire = toWire(ipAcl);
  assert.equal(table.fromWire(wire, 0, wire.length), id);
  assert.deepEqual(table.get(id), ipAcl);
  const other = table.convertAcls(digestAcl);
  assert.notEqual(other, id);
  table.removeUsage(id);
  assert(table.has(id));
  table.removeUsage(id);
  assert(!table.has(id));
  assert.notEqual(table.convertAcls(ipAcl), id);
  assert.deepEqual(table.get(other), digestAcl);
});

test('a loaded table keeps its numbers and drops unused ACLs (ReferenceCountedACLCache)', () => {
  const table = new AclTable();
  const first = table.convertAcls(ipAcl);
  const second = table.convertAcls(digestAcl);
  const writer = new JuteWriter();
  table.serialize(writer);
  const loaded = new AclTable();
  loaded.deserialize(new JuteReader(writer.toBytes()));
  assert.deepEqual(loaded.get(first), ipAcl);
  assert.deepEqual(loaded.get(second), digestAcl);
  loaded.addUsage(second);
  loaded.addUsage(unknownAclId);
  loaded.purgeUnused();
  assert(!loaded.has(first) && loaded.has(second));
  const third = loaded.convertAcls([{ perms: 1, id: { scheme: 'ip', id: '::1' } }]);
  assert(third > second, 'numbers go on from the largest');
});

test('an unknown number grants nothing', () => {
  const table = new AclTable();
  const [entry] = table.get(unknownAclId);
  assert.equal(entry?.perms, 0);
  table.removeUsage(unknownAclId);
  assert(!table.has(unknownAclId));
});

test('malformed ACL vectors are refused', () => {
  const table = new AclTable();
  const wire = toWire(ipAcl);
  for (let end = 0; end < wire.length; end++) {
    assert.throws(() => table.fromWire(wire, 0, end), JuteError);
  }
  const longer = new Uint8Array([...wire, 0]);
  assert.throws(() => table.fromWire(longer, 0, longer.length), JuteError);
  assert.equal(table.size, 0);
  const hostile = new Uint8Array([0x7f, 255, 255, 255, 0, 0, 0, 0]);
  assert.throws(() => table.deserialize(new JuteReader(hostile)), JuteError);
});

test('ACLs with the same CRC-32 have different hashes', () => {
  const list = utf8(`digest:${'A'.repeat(40)}`);
  // The polynomial of the CRC, lowest bit first. Adding it anywhere does not change the CRC.
  const polynomial = [0x41, 0x06, 0x71, 0xdb, 0x01];
  const hashes = new Set<number>();
  for (let at = 7; at < 40; at++) {
    const other = list.slice();
    for (const [i, bits] of polynomial.entries()) other[at + i] = (other[at + i] as number) ^ bits;
    assert.equal(crc32(other), crc32(list));
    hashes.add(continueHash(12_345, other, 0, other.length));
  }
  assert.equal(hashes.size, 33);
});
