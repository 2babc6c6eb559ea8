import assert from 'node:assert/strict';
import { Machines } from '../../support/journey/machines.ts';
import { peerTest } from '../../support/peers.ts';
import { until } from '../../support/until.ts';

/* Commands without an address use ports 2181 and 8080, so they need a machine of their own. */

const start = `umask 022; mkdir -p /etc/meerkat /var/lib/zookeeper; chown zookeeper: /var/lib/zookeeper
  printf '%s\\n' dataDir=/var/lib/zookeeper clientPort=2182 admin.serverPort=8082 >/etc/meerkat/zoo.cfg
  systemctl start meerkat`;

peerTest(
  'a service with other ports shares its machine with a server on the default ones',
  ['network-namespaces', 'util-linux', 'bash'],
  async (t) => {
    const machines = new Machines([1]);
    t.after(machines.close);
    const run = (script: string) => machines.run(1, script);
    const untilServing = (port: number) =>
      until(`the server with the admin port ${port} serves`, async () => {
        return (await machines.try(1, `meerkat sessions --url 127.0.0.1:${port}`)).code === 0;
      });
    await run(start);
    await untilServing(8082);
    await run('meerkat shell -server localhost:2182 create /name service');

    await t.test('alone, it gets the commands without an address', async () => {
      assert.match(await run('meerkat shell get /name'), /^service$/m);
      assert.match(await run('meerkat status --json'), /:2182"/);
      assert.match(await run('meerkat undo subtree /name --at latest'), /Dry run/);
    });

    machines.start(1, 'exec meerkat server 2181 data >other.log');
    await untilServing(8080);
    await run('meerkat shell -server localhost:2181 create /name other');

    const valueAt = (port: number) =>
      run(`meerkat shell -server localhost:${port} --bare get /name`);

    await t.test('beside the other server, a command has to name one of them', async () => {
      for (const line of [
        'shell set /name x',
        'status',
        'undo subtree /name --at latest --apply',
      ]) {
        const { code, stderr } = await machines.try(1, `meerkat ${line}`);
        assert.ok(code !== 0 && stderr.includes('another server on port 2181'), stderr);
      }
      assert.deepEqual([await valueAt(2181), await valueAt(2182)], ['other', 'service']);
    });

    await t.test('the files of the service are no source for the other server', async () => {
      const line = 'MEERKAT_SERVER=localhost:2181 meerkat undo subtree /name --at latest --apply';
      assert.match((await machines.try(1, line)).stderr, /No source is given/);
      const typed = await machines.try(1, `${line} --source /etc/meerkat/zoo.cfg`);
      assert.match(typed.stderr, /Cannot use .* for the ensemble at localhost:2181/);
      assert.equal(await valueAt(2181), 'other');
    });
  },
);
