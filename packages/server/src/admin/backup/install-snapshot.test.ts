import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  chainAt,
  chainText,
  dataDirectoriesOf,
  findChain,
  type Replica,
  withLog,
} from '@meerkat/engine';
import { asZxid, utf8 } from '@meerkat/protocol';
import { NodeDisk } from '../../ports/node-disk.ts';
import { installSnapshot } from './install-snapshot.ts';

test('a restored snapshot is not held against the chain of the logs that it replaces', (t) => {
  const root = mkdtempSync(join(tmpdir(), 'meerkat-install-'));
  t.after(() => rmSync(root, { recursive: true }));
  const disk = new NodeDisk();
  const dataLogDir = join(root, 'logs');
  const directories = dataDirectoriesOf({ dataDir: join(root, 'data'), dataLogDir });
  for (const [path, chain, directory] of [
    [directories.logs, withLog(chainAt(0), 1), null],
    [directories.snapshots, null, dataLogDir],
  ] as const) {
    disk.makeDirectory(path);
    disk.replaceSmallFile(`${path}/chain`, utf8(chainText({ moves: 1, chain, directory })));
  }
  assert.equal(findChain(disk, directories).chain?.isOpen, true);
  const snapshot = { path: join(root, 'upload'), name: 'upload', zxid: asZxid(7) };
  disk.replaceSmallFile(snapshot.path, new Uint8Array(0));
  const replica = { directories, member: null, state: { lastProcessedZxid: 0 } } as Replica;
  installSnapshot(disk, replica, snapshot, 0);
  const { chain, formerDirectory } = findChain(disk, directories);
  assert.deepEqual([chain, formerDirectory], [null, null]);
});
