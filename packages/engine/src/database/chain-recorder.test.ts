import assert from 'node:assert/strict';
import { test } from 'node:test';
import { asZxid } from '@meerkat/protocol';
import type { Disk } from '../base/ports.ts';
import { type Chain, chainAt, dataDirectoriesOf, type SmallFileWriter } from '../storage/index.ts';
import { ChainRecorder } from './chain-recorder.ts';

const chain: Chain = { ...chainAt(10), logs: [{ firstZxid: 11, lastZxid: 20 }] };

function beforeAdoption(cutZxid: number | null): Chain {
  const disk = { readSmallFile: () => null } as unknown as Disk;
  const recorder = new ChainRecorder(disk, dataDirectoriesOf({ dataDir: '/d', dataLogDir: '/d' }));
  recorder.begin(chain);
  const files = { replace: () => {} } as unknown as SmallFileWriter;
  recorder.beforeAdoption(cutZxid === null ? null : asZxid(cutZxid), files);
  return recorder.chain;
}

test('before an adoption, the chain ends where the old files will end', () => {
  assert.deepEqual(beforeAdoption(null), chain);
  assert.deepEqual(beforeAdoption(15).logs, [{ firstZxid: 11, lastZxid: 15 }]);
});

test('a cut before the start of the chain keeps the zxid that the old files have to reach', () => {
  assert.deepEqual(beforeAdoption(7), chainAt(7));
});
