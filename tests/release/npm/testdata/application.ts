import { connect, NoNodeError, type ZooKeeper } from '@meerkat/client';
import { openTelemetryHooks } from '@meerkat/client/opentelemetry';
import { Mutex } from '@meerkat/client/recipes';
import type { TestEnsemble } from '@meerkat/testing';
import type { AuthProvider } from 'meerkat';

async function main(servers: string): Promise<string> {
  await using zk = await connect(servers, { hooks: openTelemetryHooks({}) });
  await using held = await new Mutex(zk, '/lock').acquire();
  const error: unknown = await zk.getData('/missing').catch((error: unknown) => error);
  return held.isHeld && error instanceof NoNodeError ? 'passed' : 'failed';
}

export async function typesAreChecked(ensemble: TestEnsemble, provider: AuthProvider) {
  const zk: ZooKeeper = await ensemble.client();
  // @ts-expect-error: there is no such mode
  await zk.create('/a', '', { mode: 'temporary' });
  // @ts-expect-error: the first argument is a client
  new Mutex(ensemble, '/lock');
  // @ts-expect-error: an id is a string
  provider.isValid(1);
}

void main(process.argv[2] ?? '').then(console.log);
