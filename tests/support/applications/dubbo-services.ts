import { writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { temporaryDirectory } from '../paths.ts';
import { freePort } from '../ports.ts';
import type { RunningProgram } from '../running-program.ts';
import { applicationPatienceMs, type JvmOptions, jvmArguments, startJvm } from './programs.ts';

/** A process that provides the service. */
export interface DubboProvider {
  readonly port: number;
  readonly program: RunningProgram;
}

/** Dubbo takes 127.0.0.1 and localhost for all addresses, but binds to any other name. */
const host = 'dubbo.test';

/** Starts a provider and waits until it serves. */
export async function startProvider(t: TestContext, connectString: string): Promise<DubboProvider> {
  const port = await freePort();
  const options = optionsOf(connectString, {
    'dubbo.application.name': 'provider',
    'dubbo.protocol.name': 'dubbo',
    'dubbo.protocol.port': port,
    'dubbo.service.shutdown.wait': 3000,
  });
  const program = await startJvm(t, 'dubbo', ['demo.Provider'], options);
  await program.printed(/The provider serves/, applicationPatienceMs);
  return { port, program };
}

/** The arguments of `java` that start the consumer. */
export function consumerArguments(connectString: string): Promise<string[]> {
  const options = optionsOf(connectString, { 'dubbo.application.name': 'consumer' });
  return jvmArguments('dubbo', 'demo.Consumer', options);
}

function optionsOf(connectString: string, own: JvmOptions['systemProperties']): JvmOptions {
  const home = temporaryDirectory('dubbo');
  writeFileSync(join(home, 'hosts'), `127.0.0.1 localhost ${hostname()} ${host}\n`);
  const [first, ...others] = connectString.split(',');
  const address = `zookeeper://${first}?backup=${others.join()}&session=20000`;
  return {
    systemProperties: {
      'dubbo.registry.address': address,
      // After each reconnection, Curator deletes a provider's instance and creates it again.
      'dubbo.registry.enable-empty-protection': 'true',
      'dubbo.config-center.address': address,
      'dubbo.metadata-report.address': address,
      'dubbo.application.metadata-type': 'remote',
      'dubbo.application.register-mode': 'all',
      'dubbo.application.qos-enable': 'false',
      'dubbo.application.logger': 'slf4j',
      // Keeps Dubbo from probing the machine's addresses for one of its own.
      'dubbo.network.interface.ignored': '.*',
      'org.slf4j.simpleLogger.log.org.apache.dubbo.common.utils.NetUtils': 'off',
      DUBBO_IP_TO_BIND: host,
      'jdk.net.hosts.file': join(home, 'hosts'),
      // A new home has no cache of addresses or metadata.
      'user.home': home,
      ...own,
    },
  };
}
