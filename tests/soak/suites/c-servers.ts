import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fourLetterWord, isServing } from '../../support/four-letter-words.ts';
import { freePort } from '../../support/ports.ts';
import { until } from '../../support/until.ts';
import { netty, propertiesOf, readSettings, type Settings, SuiteServers } from './suite-servers.ts';

/** Carries out the orders of the C client's suite, with the settings that its tests expect. */
export class CServers extends SuiteServers {
  readonly #directory: string;
  readonly #settings: Settings;
  /** Client ports by configuration file, from which a reconfiguration removes them. */
  readonly #memberPorts = new Map<string, number>();

  /**
   * @param directory the working directory of the tests
   * @param settings ports and key stores of the single server
   */
  constructor(directory: string, settings: Settings) {
    super();
    this.#directory = directory;
    this.#settings = settings;
  }

  /** Handles a line of zkServer.sh. Orders for a member of an ensemble name its configuration. */
  onOrder([maxClientCnxns = '', order = '', ...args]: string[]): Promise<string | undefined> {
    const [file = ''] = args;
    if (/\d\.conf$/.test(file)) return this.#orderMember(order, file, propertiesOf(args));
    return this.#orderSingle(order, args, maxClientCnxns);
  }

  async #orderMember(
    order: string,
    file: string,
    properties: Settings,
  ): Promise<string | undefined> {
    if (order === 'stop') return this.kill(file);
    if (order === 'start') {
      const settings = readSettings(file);
      this.#memberPorts.set(file, Number(settings.clientPort));
      return this.start(file, settings, properties);
    }
    const port = this.#memberPorts.get(file) ?? 0;
    await until('the member serves', () => isServing(port));
    return fourLetterWord(port, 'srvr');
  }

  async #orderSingle(order: string, args: string[], maxClientCnxns: string): Promise<undefined> {
    const file = join(this.#directory, 'zoo.cfg');
    const dataDir = join(this.#directory, 'data');
    await this.kill(file);
    if (order === 'stop') return;
    if (order.startsWith('startClean')) rmSync(dataDir, { recursive: true, force: true });
    mkdirSync(dataDir, { recursive: true });
    const settings: Record<string, string | number> = { ...baseSettings, ...this.#settings };
    const properties: Record<string, string | number> = { 'znode.container.checkIntervalMs': 100 };
    if (order === 'startRequireSASLAuth') {
      Object.assign(settings, saslSettings);
      const [jaasFile] = args;
      if (jaasFile !== undefined)
        properties['java.security.auth.login.config'] = join(this.#directory, jaasFile);
    }
    if (order === 'startCleanReadOnly' || args[1] === 'true') {
      // One member of three has no quorum.
      properties['readonlymode.enabled'] = 'true';
      writeFileSync(join(dataDir, 'myid'), '1');
      for (const id of [1, 2, 3]) {
        settings[`server.${id}`] = `127.0.0.1:${await freePort()}:${await freePort()}`;
      }
    }
    await this.start(file, { ...settings, dataDir, maxClientCnxns }, properties);
    await until('the server serves', () => isServing(Number(settings.clientPort)));
  }
}

const baseSettings = {
  ...netty,
  tickTime: 500,
  initLimit: 10,
  syncLimit: 5,
  localSessionsEnabled: 'true',
  extendedTypesEnabled: 'true',
  clientPortAddress: '127.0.0.1',
  secureClientPortAddress: '127.0.0.1',
};

const saslSettings = {
  sessionRequireClientSASLAuth: 'true',
  'authProvider.1': 'org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
};
