import assert from 'node:assert/strict';
import { Journey, onCallHeadings } from '../../support/journey/journey.ts';
import { operator } from '../../support/journey/machines.ts';
import { peerTest } from '../../support/peers.ts';
import { until } from '../../support/until.ts';

const ids = [1, 2, 3];

peerTest(
  'the commands of the guides for users, busy clients and lost data work with an encrypted backup',
  ['network-namespaces', 'util-linux', 'bash', 'openssl'],
  async (t) => {
    const journey = new Journey(ids);
    t.after(journey.machines.close);
    await journey.setUp(async () => {
      await journey.follow(operator, 'Turn the backup on');
      await journey.follow(operator, 'Encrypt the backup');
      journey.exported.MEERKAT_KEY_FILE = 'backup.key';
      // A client ends its session after 4/3 of the timeout without a server. On a busy machine,
      // the commands for a lost majority would outlast a session of the usual 40 s.
      const timeouts = 'printf "%sSessionTimeout=120000\\n" min max';
      await journey.run(operator, `${timeouts} | tee -a cluster/zk?/zoo.cfg`);
    });
    await journey.backUp([1]);
    assert.match(await journey.follow(operator, 'Check the backup'), /0x\w+/);
    assert.match(await journey.follow(operator, 'Move the leader'), /zk2 .*leads/);
    await changeUsers(journey);
    await stopClient(journey);
    await repair(journey);
    await journey.checkWrites(1);
    await loseMajority(journey);
    await goBack(journey);
    await closeSession(journey);
    await damageAllLogs(journey);
    assert.deepEqual(
      journey.unusedHeadings.filter((heading) => onCallHeadings.includes(heading)),
      [],
    );
  },
  { timeoutMs: 900_000 },
);

async function changeUsers(journey: Journey): Promise<void> {
  const asBilling = 'meerkat shell -client-configuration cluster/clients/billing/client.properties';
  await journey.follow(operator, 'Add a user');
  await journey.run(
    operator,
    `${asBilling} create /billing/a one auth::cdrwa; ! ${asBilling} ls /`,
  );
  await journey.follow(operator, 'Remove a user');
  assert.match(await journey.run(operator, 'meerkat rules'), /CN=billing/);
  await journey.follow(operator, 'A key is stolen');
  await journey.run(operator, `${asBilling.replace('billing', 'billing2')} get /billing/a`);
}

async function stopClient(journey: Journey): Promise<void> {
  const heading = 'A client takes too much';
  assert.match(await journey.follow(operator, heading), /LOAD.*MOSTLY.*CN=orders/s);
  assert.match(await journey.follow(operator, heading, 1), /500.*10\.0\.3\.7/s);
  await journey.follow(operator, heading, 2);
  assert.doesNotMatch(await journey.run(operator, 'meerkat rules'), /CN=orders/);
  assert.match(await journey.follow(operator, heading, 3), /LARGEST SUBTREE.*\n\/\S* +\d/);
  await journey.run(operator, 'meerkat shell create -p /orders/leaked/1');
  await journey.follow(operator, heading, 4);
  assert.doesNotMatch(await journey.run(operator, 'meerkat shell --bare ls /orders'), /leaked/);
}

async function repair(journey: Journey): Promise<void> {
  const shell = (line: string) => journey.run(operator, `meerkat shell --bare ${line}`);
  await shell('create -p /app/config right');
  await shell('set /app/config wrong');
  const history = await journey.follow(operator, 'Undo a wrong value');
  await journey.follow(operator, 'Undo a wrong value', 1, zxidIn(history, 'set /app/config'));
  assert.equal(await shell('get /app/config'), 'right');

  await shell('deleteall /billing');
  const deletion = zxidIn(await journey.follow(operator, 'Undo a deletion', 1), 'deleted /billing');
  await journey.follow(1, 'Return a subtree to an earlier time', 0, deletion);
  assert.equal(await shell('get /billing/a'), 'one');
}

async function loseMajority(journey: Journey): Promise<void> {
  const heading = 'A majority has lost its disks';
  await journey.untilBackedUp();
  for (const id of [2, 3])
    await journey.run(id, 'systemctl stop meerkat; rm -r /var/lib/meerkat/data');
  await Promise.all(
    [2, 3].map(async (id) => {
      assert.match(await journey.dryRun(id, `! meerkat set-up zk${id}`), /does not bootstrap/);
      await journey.setUpWithoutData(id);
      assert.match(await journey.try(id, 'meerkat status'), /does\s+not\s+bootstrap/);
    }),
  );
  await assert.rejects(journey.follow(1, heading), /servers 2, 3 have lost the data/);
  await journey.follow(1, heading, 1);
  await journey.untilHealthy(ids);
  await journey.run(3, 'systemctl stop meerkat');
  assert.match(await journey.follow(3, 'Discard the data of a member'), /sets its files aside/);
  await journey.run(3, 'systemctl start meerkat');
  await journey.untilHealthy(ids);
  await journey.checkWrites(1);
}

async function goBack(journey: Journey): Promise<void> {
  const heading = 'Go back to an earlier time';
  const zxid = await journey.untilBackedUp();
  await journey.run(operator, 'meerkat shell create /mistake');
  for (const id of ids) await journey.run(id, 'systemctl stop meerkat');
  const output = await journey.run(2, journey.script(heading).replaceAll(/2026\S+/g, zxid));
  const [name = ''] = /(?<=--as )r\d+/.exec(output) ?? [];
  const asOther = journey.script(heading, 1).replace('r100', name);
  await journey.run(1, asOther);
  assert.match(await journey.run(3, asOther), /All 3 voters are ready/);
  for (const id of ids) await journey.run(id, 'systemctl enable --now meerkat');
  await journey.untilHealthy(ids);
  await journey.run(operator, '! meerkat shell stat /mistake');
  await journey.checkWrites(2);
}

async function closeSession(journey: Journey): Promise<void> {
  const heading = 'A lock is not released';
  const [lock = ''] = /\/orders\S*/.exec(await journey.follow(operator, heading)) ?? [];
  const session = zxidIn(await journey.run(operator, `meerkat locks ${lock}`), 'CN=orders');
  await journey.untilBackedUp();
  await journey.follow(operator, heading, 1, session);
  await until('the session has ended', async () => {
    const output = await journey.follow(operator, 'A session has ended', 0, session);
    return output.includes(`Session ${session} ended`);
  });
}

async function damageAllLogs(journey: Journey): Promise<void> {
  for (const name of ['before', 'unreadable', 'after'])
    await journey.run(operator, `meerkat shell create /${name}`);
  const show = 'sleep 1; meerkat history show /after --at latest --source /mnt/backup/zk';
  await until('the store has these writes', async () => {
    return (await journey.machines.try(operator, show, journey.exported)).code === 0;
  });
  for (const id of ids) {
    await journey.run(
      id,
      `until grep -qs /after /var/lib/meerkat/data/version-2/log.*; do sleep 1; done
      systemctl stop meerkat
      log=$(grep -l /unreadable /var/lib/meerkat/data/version-2/log.*)
      at=$(grep -boa /unreadable "$log" | cut -d: -f1)
      printf X | dd of="$log" bs=1 seek="$at" conv=notrunc`,
    );
  }
  const heading = 'Start from incomplete files';
  await assert.rejects(journey.follow(1, heading), /the backup in \S+ reaches 0x.*meerkat restore/);
  assert.match(await journey.follow(1, heading, 1), /gives up/);
  for (const id of ids) await journey.run(id, 'systemctl start meerkat');
  await journey.untilHealthy(ids);
  await journey.run(operator, 'meerkat shell stat /before && ! meerkat shell stat /unreadable');
}

/** Returns the first hexadecimal number in the line that has a text. */
function zxidIn(output: string, text: string): string {
  const line = output.split('\n').find((each) => each.includes(text) && each.includes('0x'));
  return /0x\w+/.exec(line ?? '')?.[0] ?? assert.fail(output);
}
