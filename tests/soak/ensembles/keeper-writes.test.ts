import assert from 'node:assert/strict';
import { ErrorCode, toHex } from '@meerkat/protocol';
import { keeperOperations as keeper, operations } from '@meerkat/simulator';
import { Ensemble } from '../../support/ensemble.ts';
import { peerTest } from '../../support/peers.ts';
import { buildRelease, newestRelease } from '../../support/releases.ts';
import { assertSameTrees } from '../../support/trees.ts';
import { WireClient } from '../../support/wire-client.ts';

/* Tests Keeper's writes beside a member that does not know them, or lacks `keeperExtensions`. */

const { create, getData, multi, readMultiResults } = operations;

for (const other of ['ZooKeeper', newestRelease]) {
  const isJava = other === 'ZooKeeper';
  peerTest(
    `${other} follows Keeper's writes and reads them from its log, and as a leader refuses them`,
    isJava ? ['java', 'zookeeper.jar'] : [],
    async (t) => {
      const options = isJava ? {} : { command: await buildRelease() };
      const ensemble = await Ensemble.of(t, {
        voters: ['meerkat', 'meerkat', isJava ? 'java' : 'meerkat'],
        memberOptions: (id) => (id === 3 ? options : { config: { keeperExtensions: 'true' } }),
      });
      for (const id of [1, 2]) ensemble.member(id).start();
      await ensemble.untilServing();
      await ensemble.start();
      const client = await WireClient.open(ensemble.member(1).port);
      const flags = (await client.read(getData(keeper.flagsPath))).readBuffer() as Uint8Array;
      assert.equal(toHex(flags), 'c432', 'only the reads are announced');
      await client.succeed(create('/a'), create('/a/x'), keeper.createIfNotExists('/b'));
      const parts = [
        keeper.checkNotExists('/c'),
        keeper.checkStat('/a', { numChildren: 1 }),
        keeper.createIfNotExists('/b'),
        keeper.createIfNotExists('/c'),
        keeper.removeRecursive('/a'),
        keeper.tryRemove('/b'),
      ];
      const results = readMultiResults(await client.call(multi(parts)));
      assert.deepEqual(
        results.map(({ type }) => type),
        parts.map(([type]) => type),
      );
      await client.close();
      const tree = await assertSameTrees(ensemble);
      const paths = tree.map((line) => line.split(' ')[0]).filter((path) => path?.length === 2);
      assert.deepEqual(paths, ['/c']);

      await ensemble.untilEqual();
      await ensemble.kill();
      await ensemble.start(3);
      const later = await WireClient.open(ensemble.member(1).port);
      const writes = [keeper.removeRecursive('/c'), multi([keeper.tryRemove('/c')])];
      const answers = await later.pipeline([...writes, keeper.list('/c'), create('/d')]);
      assert.deepEqual(
        answers.map(({ err }) => err),
        [ErrorCode.marshallingError, ErrorCode.marshallingError, ErrorCode.ok, ErrorCode.ok],
      );
      await later.close();
      await assertSameTrees(ensemble);
    },
    { timeoutMs: 900_000 },
  );
}
