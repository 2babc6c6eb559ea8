import { connect } from 'meerkat/client';
import { TransactionCoordinator, TransactionParticipant } from 'meerkat/client/recipes';
import { expect, withZooKeeper } from '../support/zookeeper.ts';
import { Bank, type Transfer } from './bank.ts';

/*
 * Two banks make three transfers: one succeeds, one exceeds the balance, and during the third a
 * bank crashes.
 */

await withZooKeeper(async (connectString, root) => {
  const path = `${root}/transfers`;
  const [north, south] = [new Bank('north', 100_00), new Bank('south', 50_00)];
  const show = (what: string): void => {
    console.log(`${what}: north ${north.cents / 100}, south ${south.cents / 100}`);
    expect(north.cents + south.cents === 150_00, 'the total does not change');
  };
  const begin = (transfer: Transfer): Promise<string> =>
    transfers.run({ participants: ['north', 'south'], payload: transfer, voteWithinMs: 20_000 });

  await using office = await connect(connectString);
  const transfers = new TransactionCoordinator(office, path);
  await using northClient = await connect(connectString);
  await using _northTakesPart = await TransactionParticipant.start(
    northClient,
    path,
    'north',
    north,
  );
  const southClient = await connect(connectString);
  const southTakesPart = await TransactionParticipant.start(southClient, path, 'south', south);

  const first = await begin({ from: 'north', to: 'south', cents: 30_00 });
  await Promise.all([north.waitForFinished(1), south.waitForFinished(1)]);
  show(`30 from north to south, ${first}`);
  expect(first === 'committed' && north.cents === 70_00, 'a covered transfer is committed');

  const second = await begin({ from: 'south', to: 'north', cents: 1000_00 });
  await Promise.all([north.waitForFinished(2), south.waitForFinished(2)]);
  show(`1000 from south to north, ${second}`);
  expect(
    second === 'aborted' && north.cents === 70_00,
    'a transfer that exceeds the balance is aborted',
  );

  // South votes yes, and crashes before it gets the decision.
  await southTakesPart.close();
  const promised = new Promise<void>((resolve) => {
    const crashing = {
      prepare: south.prepare.bind(south),
      commit: () => {
        resolve();
        return new Promise<void>(() => {});
      },
      abort: south.abort.bind(south),
    };
    TransactionParticipant.start(southClient, path, 'south', crashing).catch(console.error);
  });
  const third = await begin({ from: 'south', to: 'north', cents: 20_00 });
  await promised;
  await southClient.close();
  await north.waitForFinished(3);
  console.log(`20 from south to north, ${third}: south has crashed before the decision`);
  expect(third === 'committed' && north.cents === 90_00, 'the other bank is not blocked');

  await using again = await connect(connectString);
  await using _southIsBack = await TransactionParticipant.start(again, path, 'south', south);
  await south.waitForFinished(3);
  show('south is back');
  expect(south.cents === 60_00, 'the crashed bank carries out the decision');
});
