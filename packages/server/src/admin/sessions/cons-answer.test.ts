import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseCons } from './cons-answer.ts';

const asker = ' /127.0.0.1:1[0](queued=0,recved=1,sent=0)\n';
const line = (peer: string) =>
  ` ${peer}[1](queued=0,recved=7,sent=7,sid=0x1a,lop=PING,est=5,to=9)\n`;

test("every form of Java's addresses is read, and other lines are skipped", () => {
  const peers = [
    '/10.0.0.1:5',
    'app/10.0.0.2:5',
    '/0:0:0:0:0:0:0:1:5',
    '/[fe80::1%eth0]:5',
    '/1.2:5',
  ];
  const sessions = parseCons(`${peers.map(line).join('')}${asker}\n`, '2');
  assert.ok(Array.isArray(sessions));
  assert.deepEqual(
    sessions.map(({ address }) => address),
    ['10.0.0.1', '10.0.0.2', '::1', 'fe80::1'],
  );
});

test('an incomplete answer does not prove that a member has no clients', () => {
  for (const text of ['', asker, 'HTTP/1.1 400\r\n\r\n'])
    assert.equal(parseCons(text, '2'), 'no-answer');
  assert.deepEqual(
    parseCons('This ZooKeeper instance is not currently serving requests\n', '2'),
    [],
  );
});
