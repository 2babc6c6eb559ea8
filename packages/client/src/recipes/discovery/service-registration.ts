import { childPath } from '@meerkat/protocol';
import type { Acl } from '../../base/acl.ts';
import { validateTimeout } from '../../base/arguments.ts';
import { BadArgumentsError } from '../../base/errors.ts';
import { ofParts, validateOptions } from '../../base/option-spellings.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { KeptZnode } from '../membership/kept-znode.ts';
import { sleep, type WaitOptions, withTimeout } from '../primitives/waiting.ts';
import { uuid } from '../primitives/znodes.ts';
import {
  createInstance,
  encodeInstance,
  type ServiceDescription,
  type ServiceInstance,
} from './service-instance.ts';

/** The health check of a registration. */
export interface HealthOptions {
  /**
   * Returns whether the instance is healthy. An error or a timeout counts as unhealthy; the signal
   * aborts at the timeout.
   */
  readonly check: (signal: AbortSignal) => boolean | Promise<boolean>;
  /** The time between two checks, ms. Default 5000. */
  readonly intervalMs?: number;
  /** The timeout of a check, ms. Default 5000. */
  readonly timeoutMs?: number;
  /** The number of consecutive failures after which the instance is unregistered. Default 1. */
  readonly failuresMax?: number;
  /** The number of consecutive passes after which it is registered again. Default 1. */
  readonly passesMin?: number;
}

/** Options of `ServiceRegistration.start`. */
export interface RegistrationOptions extends WaitOptions {
  /** Default: no health check. */
  readonly health?: HealthOptions;
  /** The ACL of the znode and of missing parents. Default: the client's `defaultAcl`. */
  readonly acl?: Acl;
  /** The clock for the registration time, ms since 1970. Default `Date.now`. */
  readonly nowMs?: () => number;
}

/**
 * The registration of one instance of a service.
 *
 * Guarantee: while the instance is healthy, the session lives and a server is reachable, the
 * instance is registered, even if another client deletes its znode. An instance that fails its
 * health check is unregistered until it is healthy again. After `close` or the end of the session
 * it is not registered. Other processes see a change after the time of an event and a read; if this
 * process fails, after its session timeout.
 *
 * ```ts
 * await using registration = await ServiceRegistration.start(zk, '/services', {
 *   name: 'billing', address: '10.0.0.7', port: 8080, weight: 2, zone: 'eu-1',
 * }, { health: { check: () => pool.isOpen } });
 * await registration.update({ weight: 1 });
 * ```
 *
 * Layout: Curator's `ServiceDiscovery`, JSON in `/base/name/id`; ephemeral unless the type is
 * `static`.
 */
export class ServiceRegistration implements AsyncDisposable {
  readonly path: string;
  readonly #zk: ZooKeeper;
  readonly #znode: KeptZnode;
  readonly #health: HealthOptions | undefined;
  readonly #closing = new AbortController();
  #description: ServiceDescription;
  #instance: ServiceInstance;
  #passes = 0;
  #failures = 0;

  private constructor(
    zk: ZooKeeper,
    basePath: string,
    description: ServiceDescription,
    options: RegistrationOptions,
  ) {
    validateOptions(options, ['health', 'acl', 'nowMs']);
    const { nowMs = Date.now, acl = zk.defaultAcl, health } = options;
    validateOptions(
      health,
      ['check', 'intervalMs', 'timeoutMs', 'failuresMax', 'passesMin'],
      ofParts,
    );
    validateTimeout(health?.intervalMs);
    validateTimeout(health?.timeoutMs);
    this.#zk = zk;
    this.#health = health;
    this.#description = description;
    const registrationTimeMs = nowMs();
    this.#instance = createInstance(description, { id: uuid(zk), registrationTimeMs });
    this.path = childPath(childPath(basePath, this.#instance.name), this.#instance.id);
    const mode = this.#instance.type === 'static' ? 'persistent' : 'ephemeral';
    this.#znode = new KeptZnode(zk, this.path, encodeInstance(this.#instance), { mode, acl });
  }

  /**
   * Registers an instance, and waits until other processes can find it. If the health check fails,
   * waits only for its result.
   *
   * @throws BadArgumentsError if the description is invalid; WaitTimeoutError, for example if
   *   another instance has the id; ZooKeeperError; or the signal's reason
   */
  static async start(
    zk: ZooKeeper,
    basePath: string,
    description: ServiceDescription,
    options: RegistrationOptions = {},
  ): Promise<ServiceRegistration> {
    const registration = new ServiceRegistration(zk, basePath, description, options);
    const unfinished = `Service instance ${registration.path} was not registered`;
    await registration.#znode.start(options, unfinished, (signal) =>
      registration.#checkHealth(signal),
    );
    // The checks end with the registration or the session.
    if (options.health !== undefined) registration.#runHealthChecks().catch(() => {});
    return registration;
  }

  /** The registered description. */
  get instance(): ServiceInstance {
    return this.#instance;
  }

  /**
   * False while the instance is unhealthy, its znode is missing or the client is out of contact,
   * and after the end of the registration.
   */
  get isRegistered(): boolean {
    return this.#znode.isPresent;
  }

  /** Aborts when the session has ended. The reason is the error. */
  get failed(): AbortSignal {
    return this.#znode.failed;
  }

  /** The error of a request that is being repeated; null if there is none. */
  get problem(): Error | null {
    return this.#znode.problem;
  }

  /** Changes the description. @throws BadArgumentsError; and like `PersistentNode.setData` */
  async update(
    changes: Omit<Partial<ServiceDescription>, 'name' | 'id' | 'type'>,
    options: WaitOptions = {},
  ): Promise<void> {
    const { id, registrationTimeMs } = this.#instance;
    const before = [this.#description, this.#instance] as const;
    const description = { ...this.#description, ...changes };
    this.#instance = createInstance(description, { id, registrationTimeMs });
    this.#description = description;
    try {
      await this.#znode.setData(encodeInstance(this.#instance), options);
    } catch (error) {
      if (error instanceof BadArgumentsError && this.#description === description)
        [this.#description, this.#instance] = before;
      throw error;
    }
  }

  /** Runs the health check now, and registers or unregisters the instance accordingly. */
  async checkHealth(): Promise<void> {
    await this.#checkHealth(this.#closing.signal);
    await this.#znode.whenAsWanted(this.#closing.signal);
  }

  /** Unregisters the instance. */
  close(): Promise<void> {
    this.#closing.abort(new Error(`The registration of ${this.path} is closed`));
    return this.#znode.close();
  }

  /** `await using registration = …` unregisters the instance at the end of the block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #runHealthChecks(): Promise<void> {
    const signal = AbortSignal.any([this.#closing.signal, this.failed]);
    for (;;) {
      await sleep(this.#zk, this.#health?.intervalMs ?? 5000, signal);
      await this.#checkHealth(signal);
    }
  }

  async #checkHealth(signal: AbortSignal): Promise<void> {
    const { failuresMax = 1, passesMin = 1 } = this.#health ?? {};
    const isHealthy = await this.#isHealthy(signal);
    this.#passes = isHealthy ? this.#passes + 1 : 0;
    this.#failures = isHealthy ? 0 : this.#failures + 1;
    if (this.#passes >= passesMin) this.#znode.setWanted(true);
    else if (this.#failures >= failuresMax) this.#znode.setWanted(false);
  }

  async #isHealthy(signal: AbortSignal): Promise<boolean> {
    if (this.#health === undefined) return true;
    const { check, timeoutMs = 5000 } = this.#health;
    try {
      return await withTimeout(
        this.#zk,
        { signal, timeoutMs },
        `The health check of ${this.path} did not complete`,
        async (time) => check(time),
      );
    } catch {
      signal.throwIfAborted();
      return false;
    }
  }
}
