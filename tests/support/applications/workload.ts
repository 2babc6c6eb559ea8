import assert from 'node:assert/strict';
import { Partner } from '../partner.ts';
import type { Application } from '../peers.ts';
import { applicationPatienceMs, type JvmOptions, jdkProgram, jvmArguments } from './programs.ts';

/** A client of Kafka or Solr that writes all the time, and remembers the acknowledged writes. */
export class Workload {
  readonly #partner: Partner;

  private constructor(partner: Partner) {
    this.#partner = partner;
  }

  /** Runs `use` while the program writes. */
  static async with(
    application: Application,
    [mainClass, ...args]: readonly [string, ...string[]],
    options: JvmOptions,
    use: (workload: Workload) => Promise<void>,
  ): Promise<void> {
    const start = await jvmArguments(application, mainClass, options);
    const java = jdkProgram(application, 'java');
    await Partner.with(java, [...start, ...args, `${applicationPatienceMs}`], (partner) =>
      use(new Workload(partner)),
    );
  }

  /** Sends a command that only one application has, and returns the reply. */
  ask(...words: readonly string[]): Promise<string> {
    return this.#partner.ask(...words);
  }

  /** Makes a change that needs ZooKeeper, and waits until further writes are acknowledged. */
  readonly untilProgress = (): Promise<unknown> => this.ask('progress');

  /**
   * Waits until all replicas are in sync, and finds every acknowledged write. Returns a summary.
   */
  async assertNothingLost(): Promise<string> {
    await this.ask('in-sync');
    const [acknowledged = 0, lost] = (await this.ask('read-back')).split(' ').map(Number);
    assert.ok(acknowledged > 0);
    assert.equal(lost, 0, `${lost} of ${acknowledged} acknowledged writes are lost`);
    return `${acknowledged} acknowledged writes were read back`;
  }
}
