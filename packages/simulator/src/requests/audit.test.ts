import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AuditField, type AuditSink, AuditType, unknownOutcome, userName } from '@meerkat/engine';
import { errorName, JuteReader, JuteWriter, readId } from '@meerkat/protocol';
import { ScriptedClient } from '@meerkat/world';
import { InProcessServer } from '@meerkat/world/node';
import { auth, create, ephemeral, multi, raise, remove } from '../model/operations.ts';

/** Keeps each change as its newest user, path and result. */
class TextSink implements AuditSink {
  readonly records = new JuteWriter();
  readonly changes: string[] = [];
  isBlocking = false;
  roomBytes = Number.POSITIVE_INFINITY;

  onRecorded(): void {
    const { view, bytes, length } = this.records;
    let user = 'server';
    for (let at = 0; at < length; at += view.getInt32(at + AuditField.size)) {
      if (view.getInt32(at + AuditField.type) === AuditType.origin) {
        const ids = new JuteReader(bytes, at + AuditField.content + 16);
        for (let left = ids.readInt(); left > 0; left--) user = userName(readId(ids));
      } else {
        const path = new JuteReader(bytes, at + AuditField.pathLength).readNullableString();
        const error = view.getInt32(at + AuditField.error);
        this.changes.push(`${user} ${path} ${error === unknownOutcome ? '?' : errorName(error)}`);
      }
    }
    this.records.clear();
  }
}

function start() {
  const audit = new TextSink();
  const server = new InProcessServer({ audit, disk: { latencyMs: 1 } }).start();
  const client = ScriptedClient.open(server, {}, '::1');
  const other = ScriptedClient.open(server, {}, '::2');
  server.advance(100);
  return { audit, server, client, other };
}

test('a write is recorded with the identities that it was checked with', () => {
  const { audit, server, client, other } = start();
  client.send(...create('/a'));
  client.send(...auth('digest', 'ann:a'), -4);
  client.send(...create('/bc'));
  other.send(...create('/a'));
  server.advance(100);
  assert.deepEqual(audit.changes, ['::1 /a OK', 'ann /bc OK', '::2 /a NODEEXISTS']);
});

test('a write is recorded although its connection is closed before the answer', () => {
  const { audit, server, client } = start();
  client.send(...create('/a'));
  client.send(...auth('unknown', ''), -4);
  server.advance(100);
  assert.deepEqual(client.takeSummary().slice(1), ['#-4!-115']);
  assert.deepEqual(audit.changes, ['::1 /a OK']);
});

test('a raise is recorded with the path of its operation', () => {
  const { audit, server, client } = start();
  client.send(...multi([raise(create('/a'), 9)]));
  server.advance(100);
  assert.deepEqual(audit.changes, ['::1 null NOAUTH', '::1 /a NOAUTH']);
});

test('writes that are pending when the server stops serving have an unknown outcome', () => {
  const { audit, server, client } = start();
  client.send(...create('/a'));
  server.advance(1);
  server.replica.intake.stopServing();
  server.advance(100);
  assert.deepEqual(audit.changes, ['::1 /a ?']);
});

test('the expiry of a session is recorded once, and not again at a restart', () => {
  const { audit, server, client } = start();
  client.call(...ephemeral('/e'));
  server.advance(60_000);
  server.crash();
  server.start().settle();
  assert.deepEqual(audit.changes, ['::1 /e OK', 'server /e OK']);
});

test('while the audit log blocks, clients are not read from and new ones are refused', () => {
  const { audit, server, client } = start();
  audit.isBlocking = true;
  client.call(...create('/a'));
  client.send(...remove('/a'));
  const late = new ScriptedClient(server);
  server.advance(1000);
  assert.ok(late.isClosed);
  assert.equal(audit.changes.length, 1);
  audit.isBlocking = false;
  server.advance(1000);
  assert.equal(audit.changes.length, 2);
});

test('digest credentials without a colon are not recorded', () => {
  const { audit, client } = start();
  client.call(...auth('digest', 'password'), -4);
  client.call(...create('/a'));
  assert.deepEqual(audit.changes, ['*** /a OK']);
});

const long = remove(`/${'x'.repeat(900_000)}`);

test('while the audit log is behind, only the connections of a flood wait', () => {
  const { audit, server, client, other } = start();
  const open = () => ScriptedClient.open(server, {}, '::1');
  const [flooders, neighbour] = [[client, open(), open(), open()], open()];
  server.advance(100);
  audit.roomBytes = 0;
  for (const each of flooders) each.send(...long);
  server.advance(100);
  assert.equal(audit.changes.length, 1);
  for (const each of [other, neighbour]) {
    for (let i = 0; i < 20; i++) each.send(...remove('/missing'));
  }
  server.advance(100);
  assert.equal(audit.changes.length, 41);
  audit.roomBytes = Number.POSITIVE_INFINITY;
  server.advance(1000);
  assert.equal(audit.changes.length, 44);
});

test('a flood of sign-ins waits while the audit log is behind, and keeps its session', () => {
  const { audit, server, client } = start();
  audit.roomBytes = 0;
  client.take();
  for (let i = 0; i < 10_000; i++) client.send(...auth('digest', 'ann:a'), -4);
  server.advance(200);
  assert.ok(client.received.length < 5000, `${client.received.length}`);
  server.advance(3000);
  assert.deepEqual([client.received.length, client.isClosed], [10_000, false]);
});

test('no client waits for an audit log that keeps up', () => {
  const { audit, server, client } = start();
  audit.roomBytes = 2_000_000;
  for (let i = 0; i < 5; i++) client.call(...long);
  assert.deepEqual([audit.changes.length, server.replica.state.audit?.flood.isActive], [5, false]);
});
