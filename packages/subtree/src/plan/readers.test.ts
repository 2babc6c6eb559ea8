import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Perms } from '@meerkat/protocol';
import { gainedReader } from './readers.ts';

const [billing, orders, others] = ['x509:CN=billing', 'x509:CN=orders', 'unconfined'];

function aclOf(client: string, perms: number = Perms.all) {
  const colon = client.indexOf(':');
  return [{ perms, id: { scheme: client.slice(0, colon), id: client.slice(colon + 1) } }];
}

const open = aclOf('world:anyone');

test('a value gains the readers that only the rules of its source kept out', () => {
  assert.equal(gainedReader(open, [billing], [others]), others);
  assert.equal(gainedReader(open, [billing], undefined), others);
  assert.equal(gainedReader(open, [billing], [orders]), orders);
  assert.equal(gainedReader(open, [others], [orders]), orders);
  assert.equal(gainedReader(aclOf(orders, Perms.admin), [billing], [orders]), orders);
  assert.equal(gainedReader(aclOf('ip:10.0.0.0/8'), [others], ['ip:10.0.0.1']), 'ip:10.0.0.1');
  assert.equal(gainedReader(aclOf('digest:ann:hash'), [others], ['digest:ann']), 'digest:ann');
});

test('a value gains no reader where the rules or its ACL admit nobody new', () => {
  assert.equal(gainedReader(open, undefined, [orders]), null);
  assert.equal(gainedReader(open, [others], undefined), null);
  assert.equal(gainedReader(open, [billing, orders], [billing]), null);
  assert.equal(gainedReader(aclOf(billing), [billing], [others, orders]), null);
  assert.equal(gainedReader(aclOf('world:anyone', Perms.write), [billing], [others]), null);
  assert.equal(gainedReader(aclOf('digest:anna:hash'), [others], ['digest:ann']), null);
});
