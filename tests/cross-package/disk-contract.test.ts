import { test } from 'node:test';
import { NodeDisk } from '@meerkat/server';
import { diskContract } from '@meerkat/world/node';
import { temporaryDirectory } from '../support/paths.ts';

// The simulated disk has the same tests: packages/world/src/ports/simulated-disk.test.ts.
for (const { name, check } of diskContract) {
  test(`the disk of this machine: ${name}`, async () => {
    const [disk, directory] = [new NodeDisk(), temporaryDirectory('disk')];
    await check({ disk, directory, snappy: true, settle: () => Promise.resolve() });
  });
}
