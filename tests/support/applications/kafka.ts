import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { Servers } from '../clients.ts';
import { temporaryDirectory } from '../paths.ts';
import { freePort } from '../ports.ts';
import type { RunningProgram } from '../running-program.ts';
import type { Config } from '../server-process.ts';
import { applicationPatienceMs, type JvmOptions, startJvm } from './programs.ts';
import { Workload } from './workload.ts';
import { untilChildren, untilValue } from './znodes.ts';

/** The topic of the workload. */
export const topic = 'orders';

const brokerIds = [1, 2, 3];

const brokerSettings: Config = {
  'min.insync.replicas': 2,
  'auto.create.topics.enable': 'false',
  // On a busy machine, the first TLS handshakes of a JVM time out.
  'zookeeper.connection.timeout.ms': applicationPatienceMs,
  // The rest saves memory and threads.
  'log.cleaner.enable': 'false',
  'log.index.size.max.bytes': 65_536,
  'num.network.threads': 2,
  'num.io.threads': 4,
};

const quiet = { 'org.slf4j.simpleLogger.defaultLogLevel': 'warn' };

/** Additional keys of server.properties, and system properties of the brokers. */
export interface KafkaOptions extends Pick<JvmOptions, 'systemProperties'> {
  readonly settings?: Config;
}

/** Three brokers of Kafka on 127.0.0.1. They are killed after the test. */
export class Kafka {
  readonly #test: TestContext;
  readonly #ensemble: Servers;
  readonly #options: KafkaOptions;
  readonly #folder = temporaryDirectory('kafka');
  readonly #addresses: string[] = [];
  readonly #brokers = new Map<number, RunningProgram>();

  private constructor(t: TestContext, ensemble: Servers, options: KafkaOptions) {
    this.#test = t;
    this.#ensemble = ensemble;
    this.#options = options;
  }

  static async start(
    t: TestContext,
    ensemble: Servers,
    options: KafkaOptions = {},
  ): Promise<Kafka> {
    const kafka = new Kafka(t, ensemble, options);
    for (const id of brokerIds) await kafka.#configure(id);
    await kafka.startAll();
    return kafka;
  }

  /** Creates the topic, and runs `use` while producers write to all its partitions. */
  withLoad(partitions: number, use: (load: Workload) => Promise<void>): Promise<void> {
    const program = ['KafkaLoad', this.#addresses.join(','), topic, `${partitions}`] as const;
    return Workload.with('kafka', program, { systemProperties: quiet }, use);
  }

  /** Waits until a broker other than `formerId` is the controller, and returns its id. */
  controller(formerId?: number): Promise<number> {
    return untilValue(this.#ensemble, '/controller', (text) => {
      const { brokerid } = JSON.parse(text) as { brokerid: number };
      return brokerid !== formerId && brokerid;
    });
  }

  /** Kills the controller, and starts it again as soon as another broker has taken over. */
  async changeController(): Promise<void> {
    const id = await this.controller();
    await this.#brokers.get(id)?.close('SIGKILL');
    await this.controller(id);
    await this.#startBroker(id);
  }

  /** Starts all brokers and waits until they are registered. */
  async startAll(): Promise<void> {
    for (const id of brokerIds) await this.#startBroker(id);
    const endings = [...this.#brokers.values()].map(async (broker) => {
      await broker.exitCode;
      throw new Error(`A broker has ended\n${broker.output}`);
    });
    await Promise.race([
      untilChildren(this.#ensemble, '/brokers/ids', brokerIds.length),
      ...endings,
    ]);
  }

  /** Kills all brokers and waits until their sessions have expired. */
  async killAll(): Promise<void> {
    await Promise.all([...this.#brokers.values()].map((broker) => broker.close('SIGKILL')));
    await untilChildren(this.#ensemble, '/brokers/ids', 0);
  }

  async #configure(id: number): Promise<void> {
    const address = `127.0.0.1:${await freePort()}`;
    this.#addresses.push(address);
    const settings = Object.entries({
      'broker.id': id,
      listeners: `PLAINTEXT://${address}`,
      'log.dirs': join(this.#folder, `${id}`),
      'zookeeper.connect': this.#ensemble.connectString,
      ...brokerSettings,
      ...this.#options.settings,
    });
    writeFileSync(this.#settingsPath(id), settings.map((entry) => entry.join('=')).join('\n'));
  }

  async #startBroker(id: number): Promise<void> {
    const systemProperties = { ...quiet, ...this.#options.systemProperties };
    const program = ['kafka.Kafka', this.#settingsPath(id)] as const;
    this.#brokers.set(id, await startJvm(this.#test, 'kafka', program, { systemProperties }));
  }

  #settingsPath(id: number): string {
    return join(this.#folder, `${id}.properties`);
  }
}
