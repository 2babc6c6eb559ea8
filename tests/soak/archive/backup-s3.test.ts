import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { listLogs, listSnapshots } from '@meerkat/engine';
import { formatZxid } from '@meerkat/protocol';
import { awsEnvironment } from '../../support/archive/aws-environment.ts';
import { ArchiverProcess, backup, refusedBackup } from '../../support/archive/backup-commands.ts';
import { reset, S3Service } from '../../support/archive/s3-service.ts';
import {
  connectedServer,
  createZnodes,
  fetchedDirectory,
  listedLines,
} from '../../support/archive/stored-backup.ts';
import { runMeerkatOk } from '../../support/meerkat.ts';
import { treeOf } from '../../support/trees.ts';

test('a store that is down beyond the spool and the logs gets a gap and a new full backup', async (t) => {
  const s3 = await S3Service.start(t);
  const { server, configuration, zk } = await connectedServer(t, { config: { snapCount: 40 } });
  const store = 's3://backups/outage';
  const keyFile = join(server.directory, 'key');
  writeFileSync(keyFile, randomBytes(32).toString('hex'));
  const env = { ...s3.environment, MEERKAT_KEY_FILE: keyFile };
  s3.intercept = ({ headers }) => void delete headers['if-none-match'];
  assert.match(await refusedBackup(['init', configuration, '--store', store], env), /--only-from/);
  s3.intercept = () => undefined;
  await backup(['init', configuration, '--store', store], env);
  const archiver = new ArchiverProcess(t, [configuration, '--spool-mb', '10'], s3.environment);
  const storedZxid = await createZnodes(zk, 5);
  await archiver.untilStored(storedZxid);

  s3.intercept = () => reset;
  for (let i = 0; i < 16; i++) await zk.setData('/', randomBytes(1_000_000));
  await zk.setData('/', '');
  const { spoolBytes } = await archiver.until('fills its spool', (round) => round.isSpoolFull);
  assert.ok(spoolBytes >= 10e6 && spoolBytes < 15e6, `${spoolBytes}`);
  const folder = join(server.dataDirectory, 'version-2');
  const disk = { list: () => readdirSync(folder) };
  const purgedZxid = (await createZnodes(zk, 1)) + 1;
  const isRolled = () =>
    listSnapshots(disk, folder).filter(({ zxid }) => zxid > purgedZxid).length > 1;
  while (!isRolled()) await createZnodes(zk, 10);
  for (const { path, zxid } of listLogs(disk, folder)) if (zxid < purgedZxid) rmSync(path);

  const lastZxid = await createZnodes(zk, 1);
  s3.intercept = () => undefined;
  assert.equal((await archiver.untilStored(lastZxid)).spoolBytes, 0);
  await archiver.kill();
  const [{ gaps, ranges } = assert.fail()] = await listedLines(store, env);
  assert.deepEqual(gaps, [{ after: ranges[0]?.through, before: ranges[1]?.from }]);
  assert.ok(Number(ranges[0]?.through) >= storedZxid + 10, 'the spool was stored');
  assert.equal(ranges[1]?.through, formatZxid(lastZxid));
  const restore = ['restore', configuration, '--source', store, '--at', 'latest'];
  const { stdout } = await runMeerkatOk(restore, { env });
  const [after, before] = [ranges[0]?.through, ranges[1]?.from];
  assert.match(stdout, new RegExp(`a gap between ${after} and ${before}; .* --at ${after}\n`));
  const directory = await fetchedDirectory(['--store', store], env);
  assert.deepEqual(await treeOf((await connectedServer(t, { directory })).zk), await treeOf(zk));
});

test('a command does not wait for a silent service of credentials', async (t) => {
  const [s3, silent] = [await S3Service.start(t), await S3Service.start(t)];
  silent.intercept = () => () => {};
  const ec2 = { AWS_EC2_METADATA_DISABLED: 'false', AWS_EC2_METADATA_SERVICE_ENDPOINT: silent.url };
  for (const [variables, reason] of [
    [ec2, /no role of the machine was found/],
    [
      { AWS_CONTAINER_CREDENTIALS_FULL_URI: silent.url },
      /the container's service at .* has given none/,
    ],
  ] as const) {
    const env = awsEnvironment({ AWS_ENDPOINT_URL: s3.url, ...variables });
    assert.match(await refusedBackup(['list', '--store', 's3://backups'], env), reason);
    assert.ok(silent.requests.splice(0).length > 0);
  }
});
