import { setTimeout as delay } from 'node:timers/promises';
import type { ConnectionOptions } from 'node:tls';
import { OpCode } from '@meerkat/protocol';
import { operations } from '@meerkat/simulator';
import { encodeRequest } from '../requests.ts';
import { WireClient } from '../wire-client.ts';

const { acl, create, getChildren, getData, multi, onPathWith, setData } = operations;

/** One round of an abuse, with a connection of its own. */
type Abuse = (client: WireClient, open: () => Promise<WireClient>) => Promise<unknown>;

function times<T>(count: number, make: (index: number) => T): T[] {
  return Array.from({ length: count }, (_, index) => make(index));
}

/** A user that takes too much, in one way after the other. All its znodes are below `root`. */
export class Abuser {
  readonly #open: () => Promise<WireClient>;
  readonly #root: string;
  readonly #connections: WireClient[] = [];
  #count = 0;

  constructor(port: number, tls: ConnectionOptions, root: string) {
    this.#root = root;
    this.#open = async () => {
      const client = await WireClient.open(port, [], tls);
      this.#connections.push(client);
      return client;
    };
  }

  /** Creates a large value and a long list. */
  async prepare(): Promise<void> {
    const client = await this.#open();
    const root = this.#root;
    await client.succeed(create(`${root}/large`, { data: new Uint8Array(1_000_000) }));
    await client.succeed(create(`${root}/list`), create(`${root}/event`));
    await client.succeed(
      ...times(20, () => multi(times(1000, () => create(`${root}/list/${this.#count++}`)))),
    );
  }

  get abuses(): Readonly<Record<string, Abuse>> {
    const root = this.#root;
    const ownAcl = () => acl('digest', `user${this.#count}:hash`);
    return {
      'long lists': (client) => client.pipeline(times(20, () => getChildren(`${root}/list`))),
      'large reads': (client) => client.pipeline(times(10, () => getData(`${root}/large`))),
      'a flood of multis': (client) =>
        client.pipeline(
          times(10, () => multi(times(10, () => setData(`${root}/event`, new Uint8Array(95_000))))),
        ),
      'an ACL for each znode': (client) =>
        client.pipeline(
          times(500, () => create(`${root}/acl-${this.#count++}`, { acl: ownAcl() })),
        ),
      'a session for 20 requests': async (_, open) => {
        const passing = await open();
        await passing.pipeline(times(20, () => getData(`${root}/event`)));
        await passing.close();
      },
      'sessions that are left': async (_, open) => {
        (await open()).connection.destroy();
        await delay(20);
      },
      'unread events and replies': async (client, open) => {
        if (this.#connections.length < 50) {
          const stalled = await open();
          await stalled.succeed(onPathWith(OpCode.addWatch, root, 1));
          stalled.connection.pause();
          stalled.connection.send(
            ...times(10, (xid) => encodeRequest(xid + 9, ...getData(`${root}/large`))),
          );
        }
        await client.pipeline(times(200, () => setData(`${root}/event`, '')));
      },
    };
  }

  /**
   * Repeats an abuse until `meanwhile` has ended.
   *
   * @returns whether the server has closed its connection
   */
  async run(abuse: Abuse, meanwhile: () => Promise<unknown>): Promise<boolean> {
    const client = await this.#open();
    let isOver = false;
    const repeat = async (): Promise<void> => {
      while (!isOver) await abuse(client, this.#open);
    };
    const wasStopped = repeat().then(
      () => false,
      () => true,
    );
    try {
      await meanwhile();
    } finally {
      isOver = true;
    }
    const result = await wasStopped;
    for (const { connection } of this.#connections.splice(0)) connection.destroy();
    return result;
  }
}
