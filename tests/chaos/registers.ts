import { setTimeout as delay } from 'node:timers/promises';
import {
  BadVersionError,
  ConnectionLossError,
  nodePorts,
  open,
  SessionExpiredError,
  type ZooKeeper,
} from '@meerkat/client';
import type { Draws } from '../support/draws.ts';
import type { ChaosEnsemble } from './chaos-ensemble.ts';
import { hasEnded, untilTold } from './recorded-client.ts';
import type { Recorder } from './recorder.ts';
import { recordingPorts } from './recording-ports.ts';

export const registersPath = '/registers';
const writers = 3;
/** Maximum pause of a client between two operations, ms. */
const thinkMs = 200;

/**
 * Clients that use one znode as a register, with only the operations that are promised to be
 * linearizable. Porcupine checks their lines in the history. Each member has a client of its own
 * that only reads, so that no waiting write hides a stale read.
 */
export class Registers {
  readonly #ensemble: ChaosEnsemble;
  readonly #recorder: Recorder;
  readonly #random: Draws;
  #running: Promise<unknown> = Promise.resolve();
  #isPaused = true;
  #calls = 0;
  /** The version in the last reply. */
  #version = 0;

  constructor(ensemble: ChaosEnsemble, recorder: Recorder, random: Draws) {
    this.#ensemble = ensemble;
    this.#recorder = recorder;
    this.#random = random;
  }

  /**
   * Starts the clients on a new, empty znode. One for each round keeps Porcupine's search small.
   */
  run(register: string): void {
    const { connectString, members } = this.#ensemble;
    this.#isPaused = false;
    const servers = [
      ...new Array<string>(writers).fill(connectString),
      ...members.map((member) => member.connectString),
    ];
    this.#running = Promise.all(servers.map((each, client) => this.#ask(client, each, register)));
  }

  /** Closes the clients after their current operations. */
  async pause(): Promise<void> {
    this.#isPaused = true;
    await this.#running;
  }

  async #ask(client: number, servers: string, register: string): Promise<void> {
    // The simulator's checkers need all writes, but do not know the request of a linearizable read.
    const ports = client < writers ? recordingPorts(this.#recorder, `writer-${client}`) : nodePorts;
    const options = { sessionTimeoutMs: 10_000, retryDelayMs: 50, reconnectJitterMs: 50, ports };
    let zk = open(servers, options);
    while (!this.#isPaused) {
      if (hasEnded(zk)) zk = open(servers, options);
      await untilTold(zk);
      try {
        const isWrite = client < writers && !this.#random.oneIn(4);
        await (isWrite ? this.#write(zk, client, register) : this.#read(zk, client, register));
      } catch (error) {
        // The call stays without a reply: its outcome is unknown.
        if (!(error instanceof ConnectionLossError || error instanceof SessionExpiredError)) {
          throw error;
        }
      }
      await delay(this.#random.below(thinkMs));
    }
    await zk.close();
  }

  async #write(zk: ZooKeeper, client: number, register: string): Promise<void> {
    const id = ++this.#calls;
    const [value, expected] = [`${id}`, this.#random.oneIn(2) ? this.#version : -1];
    this.#recorder.note({ call: { id, client, register, kind: 'write', value, expected } });
    try {
      const { version } = await zk.setData(register, value, { version: expected });
      this.#recorder.note({ reply: { id, version } });
      this.#version = version;
    } catch (error) {
      if (!(error instanceof BadVersionError)) throw error;
      this.#recorder.note({ reply: { id, refused: true } });
    }
  }

  async #read(zk: ZooKeeper, client: number, register: string): Promise<void> {
    const id = ++this.#calls;
    const linearizable = client >= writers && this.#random.oneIn(2);
    this.#recorder.note({ call: { id, client, register, kind: 'read', linearizable } });
    if (!linearizable) await zk.sync(register);
    const { text, stat } = await zk.getData(register, { linearizable });
    this.#recorder.note({ reply: { id, value: text, version: stat.version } });
    this.#version = stat.version;
  }
}
