import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { debian } from '../../support/journey/layouts.ts';
import { operator } from '../../support/journey/machines.ts';
import { firstIds, Migration, migrationPeers } from '../../support/journey/migration.ts';
import { repositoryRoot } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';

const heading = 'Keep your own zoo.cfg';
const { zooCfg, dataDir } = debian;

peerTest(
  'an ensemble whose zoo.cfg comes from Ansible has status, backups, undo and safe restarts without an adoption',
  [...migrationPeers, 'ansible'],
  async (t) => {
    const journey = new Migration(t, debian);
    await journey.migrate();
    const password = 'PASSWORD=from-the-vault';
    const digest = await journey.run(operator, `${password}\n${journey.script(heading)}`);
    await journey.run(1, 'install -d -o zookeeper /mnt/backup/zk');
    for (const id of firstIds) {
      await journey.write(id, 'zoo.cfg.j2', [
        await journey.run(id, `cat ${zooCfg}`),
        blockOf('properties'),
      ]);
      await journey.write(id, 'playbook.yaml', [blockOf('yaml')]);
    }
    // Each machine runs the playbook for itself, so only the permit keeps the restarts apart.
    const play = async (changes: number): Promise<void> => {
      const script = `LC_ALL=C.UTF-8 ANSIBLE_REMOTE_TMP=$HOME ansible-playbook -i zookeeper, -c local \
        -e super_digest=${digest.trim()} playbook.yaml </dev/null 2>&1 | cat`;
      for (const output of await Promise.all(firstIds.map((id) => journey.run(id, script))))
        assert.match(output, new RegExp(`changed=${changes} .* failed=0`));
    };
    await journey.step('apply the playbook', () => play(2));
    await journey.step('back up', () => journey.backUp([], 2));
    await journey.step('undo a deletion', async () => {
      await journey.run(2, 'meerkat shell create /billing kept; meerkat shell delete /billing');
      const output = await journey.run(2, `${password}\n${journey.script(heading, 1)}`);
      assert.match(output, /All 3 members serve/);
      assert.equal(await journey.run(2, 'meerkat shell --bare get /billing'), 'kept');
    });
    await restore(journey);
    await play(0);
  },
  { timeoutMs: 900_000 },
);

async function restore(journey: Migration): Promise<void> {
  await journey.untilBackedUp();
  for (const id of firstIds)
    await journey.run(
      id,
      `systemctl stop meerkat; find ${dataDir} -mindepth 1 ! -name myid -delete`,
    );
  const output = await journey.run(1, `meerkat restore ${zooCfg} --at latest --apply`);
  const [same = ''] = /--as r\d+/.exec(output) ?? [];
  for (const id of [2, 3]) await journey.run(id, `meerkat restore ${zooCfg} ${same} --apply`);
  for (const id of firstIds) await journey.run(id, 'systemctl start meerkat');
  await journey.checkWrites(2);
}

/** Returns the block of the guide that is in this language. */
function blockOf(language: string): string {
  const guide = readFileSync(join(repositoryRoot, 'docs/guides/migrating.md'), 'utf8');
  return guide.split(`\`\`\`${language}\n`)[1]?.split('```')[0] ?? assert.fail(language);
}
