import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { backup } from '../../support/archive/backup-commands.ts';
import { startSeaweedFs } from '../../support/archive/seaweedfs.ts';
import {
  connectedServer,
  createZnodes,
  fetchedDirectory,
} from '../../support/archive/stored-backup.ts';
import { runProgramOk } from '../../support/child-processes.ts';
import { runMeerkatOk } from '../../support/meerkat.ts';
import { condaTest } from '../../support/release/conda-tools.ts';
import { buildRelease, newestRelease } from '../../support/releases.ts';
import { treeOf } from '../../support/trees.ts';

condaTest(
  `the store of ${newestRelease} in S3 continues with the same settings, and goes back`,
  [],
  async (t) => {
    const [node, ...old] = await buildRelease();
    const s3 = await startSeaweedFs();
    t.after(() => s3.close());
    const { server, configuration, zk } = await connectedServer(t);
    const store = 's3://backups/a b+é';
    const env = { ...s3.environment, MEERKAT_KEY_FILE: join(server.directory, 'key') };
    writeFileSync(env.MEERKAT_KEY_FILE, randomBytes(32).toString('hex'));
    const runOld = (...args: string[]) => runProgramOk(node, [...old, ...args], { env });

    // The drills store full backups of two parts.
    await createZnodes(zk, 6, randomBytes(1_000_000));
    await runOld('backup', 'now', configuration, '--store', store);
    await runOld('backup', 'drill', '--store', store);
    await createZnodes(zk, 5);
    await backup(['now', configuration], env);
    await runMeerkatOk(['backup', 'drill', '--store', store], { env });
    await createZnodes(zk, 5);
    await runOld('backup', 'now', configuration);
    await runOld('backup', 'drill', '--store', store, '--dry-run');

    const directory = await fetchedDirectory(['--store', store], env);
    const restored = await connectedServer(t, { directory });
    assert.deepEqual(await treeOf(restored.zk), await treeOf(zk));
  },
  { timeoutMs: 900_000 },
);
