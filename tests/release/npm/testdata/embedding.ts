import { connect, NoNodeError } from 'meerkat/client';
import { Mutex } from 'meerkat/client/recipes';
import { DirectoryLockedError, readConfigurationArguments, startServer } from 'meerkat/server';
import { TestEnsemble } from 'meerkat/testing';

async function main(dataDir: string): Promise<string> {
  const keys = { clientPortAddress: '127.0.0.1', 'admin.serverPort': '0' };
  const { config } = readConfigurationArguments(['0', dataDir], {}, keys);
  await using server = await startServer(config);
  await using zk = await connect(`127.0.0.1:${server.port}`);
  await using held = await new Mutex(zk, '/lock').acquire();
  await using ensemble = await TestEnsemble.start();
  await using heldInKit = await new Mutex(await ensemble.client(), '/locks/a').acquire();
  const checks = [
    held.isHeld,
    heldInKit.isHeld,
    (await zk.getData('/missing').catch((error: unknown) => error)) instanceof NoNodeError,
    (await startServer(config).catch((error: unknown) => error)) instanceof DirectoryLockedError,
    (await fetch(`${await server.consoleUrl}`)).ok,
  ];
  return checks.includes(false) ? `failed: ${checks}` : 'passed';
}

export async function typesAreChecked() {
  // @ts-expect-error: the argument is a configuration
  await startServer('zoo.cfg');
  // @ts-expect-error: the argument is a connect string
  await connect(2181);
}

void main(process.argv[2] ?? '').then(console.log);
