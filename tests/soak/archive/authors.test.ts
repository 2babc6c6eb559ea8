import assert from 'node:assert/strict';
import { appendFileSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { connectFrom } from '../../support/console/sample-data.ts';
import { Ensemble } from '../../support/ensemble.ts';
import { runMeerkat } from '../../support/meerkat.ts';
import { peerTest } from '../../support/peers.ts';
import { until } from '../../support/until.ts';

peerTest(
  'history names the user and the address of a write through a Java follower',
  ['java', 'zookeeper.jar'],
  async (t) => {
    const ensemble = await Ensemble.of(t, {
      voters: ['java', 'meerkat'],
      observers: ['meerkat', 'meerkat'],
      config: { syncLimit: 60 },
    });
    const withoutAuthors = ensemble.member(4);
    appendFileSync(withoutAuthors.configPath, 'history.authors=off\n');
    await ensemble.start(2);
    const { zk } = await connectFrom(t, ensemble.member(1).connectString, '127.0.0.7', 'deploy');
    await zk.create('/a');
    await zk.close();

    // Neither the authors nor the log of an observer are written before the reply.
    const historyShows = async (id: number, pattern: RegExp): Promise<void> => {
      const args = ['history', '/a', '--source', ensemble.member(id).configPath];
      let output = '';
      const isShown = async (): Promise<boolean> => {
        output = (await runMeerkat(args)).stdout;
        return pattern.test(output);
      };
      await until(`history shows ${pattern}`, isShown, { detail: () => output });
    };
    await ensemble.untilEqual();
    await historyShows(2, /created \/a +by digest:deploy from 127\.0\.0\.7 \(session 0x1/);
    await historyShows(
      3,
      /created \/a .*session 0x1\w+ \(server 2 led then; .* its files or the store/,
    );
    assert.ok(!existsSync(join(withoutAuthors.dataDirectory, 'history')));
  },
);
