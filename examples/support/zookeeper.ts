import { connect } from 'meerkat/client';
import { TestEnsemble } from 'meerkat/testing';

/**
 * Runs an example with the ZooKeeper server in `ZK_CONNECT`, or with a Meerkat server in this
 * process. Each run uses its own path, which is deleted at the end.
 */
export async function withZooKeeper(
  use: (connectString: string, root: string) => Promise<void>,
): Promise<void> {
  const root = `/example-${process.pid}-${Date.now()}`;
  const given = process.env.ZK_CONNECT;
  if (given !== undefined && given !== '') {
    console.log(`ZooKeeper: ${given}`);
    try {
      await use(given, root);
    } finally {
      await using zk = await connect(given);
      await zk.deleteTree(root);
    }
    return;
  }
  // With a short tick the sessions of killed processes expire soon.
  await using ensemble = await TestEnsemble.start({ tickTimeMs: 500 });
  console.log(`ZooKeeper: a new Meerkat server at ${ensemble.connectString}`);
  await use(ensemble.connectString, root);
}

/** Fails the example unless a condition is true. */
export function expect(isTrue: boolean, what: string): void {
  if (!isTrue) throw new Error(`The example failed. Expected: ${what}`);
}
