import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { type ConnectionOptions, connect } from 'node:tls';
import { InitEnsemble, memberIds } from '../../support/security/init-ensemble.ts';
import { until } from '../../support/until.ts';

/* Replaces certificates and authorities while a client writes, without an error or a retry. */

const ensemble = new InitEnsemble();
const rotate = ['certificates', 'replace-authorities'];

before(() => ensemble.start('security.reloadIntervalMs=100\n'));
after(() => ensemble.close());

test('members present renewed certificates without a restart', () =>
  whileWriting(async () => {
    const old = ensemble.tlsOf('orders');
    await ensemble.run('certificates', 'renew');
    for (const id of memberIds) {
      const renewed = new X509Certificate(
        readFileSync(join(ensemble.folder, `zk${id}/server.pem`)),
      );
      const isPresented = async () => (await visit(id, old)).serial === renewed.serialNumber;
      assert.equal(await isPresented(), false);
      ensemble.deliver(id);
      await until('renewed', isPresented);
    }
    await assertServed(old, ensemble.tlsOf('orders'));
  }));

test('each step of a new authority waits for all members, and the last one ends the old', () =>
  whileWriting(async (leader) => {
    const original = ensemble.tlsOf('orders');
    const [early = 0, late = 0] = memberIds.filter((id) => id !== leader);
    const impatient = ensemble.begin(...rotate, '--wait', '0');
    assert.equal(await impatient.exitCode, 1);
    assert.match(impatient.output, /step: zk1 has not loaded clients-ca.pem, members-ca.pem/);
    let previous = original;
    for (const step of [1, 2, 3]) {
      const run = ensemble.begin(...rotate);
      await run.printed(new RegExp(`Step ${step} of 3.*zk${late} has not loaded`, 's'));
      for (const id of [leader, early]) ensemble.deliver(id);
      for (const id of [leader, early]) await run.printed(new RegExp(`zk${id} is ready`));
      // Open connections prove nothing: a member and a client with the previous files connect anew.
      await ensemble.restart(late);
      await assertServed(previous, ensemble.tlsOf('orders'));
      assert.doesNotMatch(run.output, /is done/);
      ensemble.deliver(late);
      assert.equal(await run.exitCode, 0, run.output);
      previous = ensemble.tlsOf('orders');
    }
    for (const id of memberIds) {
      const { serial, answer } = await visit(id, { ...original, ca: previous.ca });
      assert.notEqual(serial, '');
      assert.equal(answer, '');
    }
  }));

/** Runs `change` while a client of the leader writes. Every member must have every write. */
async function whileWriting(change: (leader: number) => Promise<void>): Promise<void> {
  const visits = await Promise.all(memberIds.map((id) => visit(id, ensemble.tlsOf('orders'))));
  const leader = 1 + visits.findIndex(({ answer }) => answer.includes('Mode: leader'));
  const zk = await ensemble.connect('orders', leader);
  const path = await zk.create('/counter-', '', { mode: 'persistentSequential' });
  const over = new AbortController();
  let version = 0;
  const write = async (): Promise<void> => {
    while (!over.signal.aborted) await zk.setData(path, '', { version: version++ });
  };
  const changed = change(leader).finally(() => over.abort());
  await Promise.all([write(), changed]);
  for (const id of memberIds) {
    const reader = await ensemble.connect('orders', id);
    assert.equal((await reader.exists(path))?.version, version);
  }
}

async function assertServed(...clients: ConnectionOptions[]): Promise<void> {
  for (const id of memberIds) {
    for (const tls of clients) assert.match((await visit(id, tls)).answer, /Mode: /);
  }
}

/** Sends `srvr`. Returns the serial number of the member's certificate and the answer, if any. */
function visit(id: number, tls: ConnectionOptions): Promise<{ serial: string; answer: string }> {
  const result = { serial: '', answer: '' };
  const socket = connect({ host: '127.0.0.1', port: ensemble.clientPort(id), ...tls }, () => {
    result.serial = socket.getPeerCertificate().serialNumber;
    socket.write('srvr');
  });
  socket.on('data', (chunk) => {
    result.answer += String(chunk);
  });
  socket.on('error', () => {});
  return new Promise((resolve) => socket.once('close', () => resolve(result)));
}
