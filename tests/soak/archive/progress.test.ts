import assert from 'node:assert/strict';
import { join } from 'node:path';
import { PseudoTerminal } from '../../support/admin/pseudo-terminal.ts';
import { withClient } from '../../support/clients.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';
import { ServerProcess } from '../../support/server-process.ts';

peerTest(
  'long commands show their phases at a terminal, and none in a pipe',
  ['util-linux'],
  async (t) => {
    const server = await ServerProcess.start({ target: 'meerkat' });
    t.after(() => server.kill());
    const folder = temporaryDirectory('progress');
    const [store, file] = [join(folder, 'store'), join(folder, 'export')];
    const output = async (command: string): Promise<string> => {
      const terminal = new PseudoTerminal(t, `sh -c 'meerkat ${command}'`, {
        XDG_STATE_HOME: folder,
      });
      assert.equal(await terminal.exited, 0, terminal.raw);
      return terminal.raw;
    };
    const shows = async (command: string, ...phases: string[]): Promise<void> => {
      const raw = await output(command);
      for (const phase of phases)
        assert.ok(raw.includes(`\r${phase}`), `${phase} is not in ${raw}`);
      // Each status is replaced by the next one, or erased before other text.
      const kept = raw.replaceAll('\x1b[K', '\0').replace(/(\r[^\r\n\0]+\0)+\r\0/g, '');
      assert.ok(!kept.includes('\0'), JSON.stringify(raw));
    };
    await withClient(server, (zk) => zk.create('/app/config', 'x', { parents: 'persistent' }));
    const shell = `shell -server ${server.connectString}`;

    await shows(
      `backup now ${server.configPath} --store ${store}`,
      'Storing a full backup: 0% of',
      'Storing the log',
    );
    await shows(
      `backup drill --store ${store}`,
      'Fetching a full backup',
      'Reading a snapshot',
      'Reading the log',
    );
    await shows(`${shell} export /app ${file}`, 'Reading: 0% of 2 znodes');
    await shows(`${shell} import /copy ${file}`, 'Checking', 'Writing: 0% of 2 znodes');
    await shows(`${shell} find /copy -name none`, 'Searching: 0% of 2 znodes');
    await shows(`${shell} deleteall /copy`, 'Checking: 0% of 2 znodes', 'Writing: 0% of 2 znodes');
    for (const command of [`backup drill --store ${store}`, `${shell} export /app`])
      assert.ok(!(await output(`${command} | cat`)).includes('\x1b[K'));
    await withClient(server, (zk) => zk.deleteTree('/app'));
    const latest = `--at latest --source ${store} --apply`;
    await shows(
      `undo subtree /app --server ${server.connectString} ${latest}`,
      'Reading the ensemble',
      'Writing to the ensemble',
    );
    await server.kill();
    await shows(
      `restore ${server.configPath} ${latest}`,
      'Writing the snapshot',
      'Storing a full backup',
    );
  },
);
