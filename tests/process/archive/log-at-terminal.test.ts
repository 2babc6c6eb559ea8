import assert from 'node:assert/strict';
import { join } from 'node:path';
import { PseudoTerminal } from '../../support/admin/pseudo-terminal.ts';
import { withClients } from '../../support/clients.ts';
import { runMeerkat } from '../../support/meerkat.ts';
import { peerTest } from '../../support/peers.ts';
import { ServerProcess } from '../../support/server-process.ts';

peerTest(
  "at a terminal, log escapes the line breaks of clients' data",
  ['util-linux'],
  async (t) => {
    const server = await ServerProcess.start({ target: 'meerkat' });
    t.after(() => server.stop());
    const data = 'x\nforged';
    await withClients(server, 1, async (zk) => {
      await zk.create('/a', data);
      await zk.setData('/a', data);
      await zk.multi([{ op: 'setData', path: '/a', data }]);
    });
    const zooCfg = join(server.directory, 'zoo.cfg');
    const terminal = new PseudoTerminal(t, `meerkat log '${zooCfg}'`);
    assert.equal(await terminal.exited, 0);
    assert.equal(terminal.raw.match(/x\\u000aforged/g)?.length, 3);
    assert.equal((await runMeerkat(['log', zooCfg])).stdout.match(/^forged/gm)?.length, 3);
  },
);
