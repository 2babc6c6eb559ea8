import type { SessionTicket, ZooKeeper } from '@meerkat/client';
import { asZxid } from '@meerkat/protocol';
import { clientLiveTree, type LiveTree, type PhaseObserver } from '@meerkat/subtree';

/**
 * The session of a command with a plan. A large plan blocks the process for longer than a session
 * lasts without pings. Nothing depends on the session until the first write, so a new one takes
 * over.
 */
export class PlanSession {
  readonly tree: LiveTree;
  readonly #connect: () => Promise<ZooKeeper>;
  readonly #treeOf: (client: ZooKeeper) => LiveTree;
  #client: ZooKeeper;
  #own: LiveTree;
  #renewal: Promise<void> | null = null;
  #isKept = false;

  constructor(client: ZooKeeper, connect: () => Promise<ZooKeeper>, observer: PhaseObserver) {
    this.#connect = connect;
    this.#treeOf = (each) => clientLiveTree(each, each.requestBytesMax, observer);
    this.#client = client;
    this.#own = this.#treeOf(client);
    this.tree = {
      ...this.#own,
      lastZxid: () => asZxid(Number(this.#client.lastZxid)),
      sync: async () => (await this.#current()).sync(),
      read: async (paths, withData) => (await this.#current()).read(paths, withData),
      children: async (path, after) => (await this.#current()).children(path, after),
      write: async (writes) => (await this.#current()).write(writes),
    };
  }

  get client(): ZooKeeper {
    return this.#client;
  }

  /** Returns the session, which is not replaced from now on. */
  async keep(): Promise<SessionTicket> {
    await this.#current();
    this.#isKept = true;
    return this.#client.session as SessionTicket;
  }

  async #current(): Promise<LiveTree> {
    const { sinceContactMs, sessionTimeoutMs } = this.#client;
    if (!this.#isKept && sinceContactMs > sessionTimeoutMs / 2) this.#renewal ??= this.#renew();
    await this.#renewal;
    return this.#own;
  }

  async #renew(): Promise<void> {
    await this.#client.close();
    this.#client = await this.#connect();
    this.#own = this.#treeOf(this.#client);
    // Another member may be behind what the plan has read.
    await this.#own.sync();
    this.#renewal = null;
  }
}
