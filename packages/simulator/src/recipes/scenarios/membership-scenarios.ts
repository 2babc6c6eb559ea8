import { NoNodeError, type ZooKeeper } from '@meerkat/client/browser';
import { GroupMember, PersistentNode } from '@meerkat/client/recipes';
import { textOf } from '@meerkat/world';
import { describeList, type List, ListChecker } from '../world/list-checker.ts';
import type { Outstanding } from '../world/progress-checker.ts';
import {
  isInterruption,
  isRefusal,
  isRefused,
  type RecipeProcess,
} from '../world/recipe-process.ts';
import type { TreeState } from '../world/tree-history.ts';
import { TurnScenario } from './turn-scenario.ts';

const groupPath = '/group';

/** Processes are members of a group. Their data contains the number of their life. */
export class GroupScenario extends TurnScenario {
  readonly #history = this.host.truth.historyOf(groupPath);
  /** The members in each state of the server. */
  readonly #groups = this.#history.each(membersIn);
  readonly #members = new Map<string, GroupMember>();
  /** The last list that each life has got from `changes`. */
  readonly #reports = new Map<string, string>();
  override readonly followedPath: string = groupPath;

  override outstanding(): Outstanding[] {
    const { clients, truth } = this.host;
    // A process cannot join while the session of its last life has its znode.
    const isWaiting = clients.some(({ name, zk }) => {
      const owner = truth.get(`${groupPath}/${name}`)?.owner;
      return owner !== undefined && owner !== BigInt.asIntN(64, zk.sessionId);
    });
    return isWaiting ? [] : this.outdated(this.#reports, describeList(this.#groups().at(-1)));
  }

  protected async begin(process: RecipeProcess): Promise<() => Promise<void>> {
    const { zk, name, alias, random } = process;
    let number = 0;
    const join = async (): Promise<GroupMember> => {
      const first = this.#history.indexAt(Number(zk.lastZxid));
      const member = await GroupMember.join(zk, groupPath, name, { data: `${alias}-${number++}` });
      this.#members.set(alias, member);
      process.inBackground(this.#follow(process, member, first));
      return member;
    };
    let member = await join();
    return async () => {
      this.checkRunning(member.failed);
      if (random.percent(20)) await member.setData(`${alias}-${number++}`);
      if (random.percent(10)) {
        const isLeft = !(await isRefused(member.close()));
        const isThere = isLeft && this.host.truth.get(`${groupPath}/${name}`) !== null;
        this.demand(!isThere || process.isEnding, 'a member that left is gone', () => alias);
        member = await this.untilAccepted(process, join);
      }
      await this.serveBySession(process);
    };
  }

  async #follow(process: RecipeProcess, member: GroupMember, first: number): Promise<void> {
    const checker = new ListChecker(this, this.#groups, first);
    for await (const members of member.changes()) {
      this.count('groups');
      const group = new Map([...members].map(([id, data]) => [id, textOf(data)]));
      this.#reports.set(process.alias, describeList(group));
      checker.onList(process.alias, group);
    }
  }

  checkEnd(): void {
    const names = this.host.clients.map(({ name }) => name).sort();
    const there = this.host.truth.children(groupPath);
    this.demand(there.join() === names.join(), 'exactly the running processes are members', () =>
      there.join(),
    );
    for (const { alias } of this.host.clients) {
      const members = this.#members.get(alias)?.members ?? new Map<string, Uint8Array>();
      for (const name of names) {
        const data = this.host.truth.get(`${groupPath}/${name}`)?.data;
        const seen = textOf(members.get(name));
        this.demand(
          data === seen,
          'all processes see the same state',
          () => `${alias} sees ${seen}, expected ${data}`,
        );
      }
      this.demand(members.size === names.length, 'all processes see the same state', () =>
        [...members.keys()].join(),
      );
    }
  }
}

/** The members of a group and their data. */
function membersIn(state: TreeState): List {
  const there = [...state].filter(([path]) => path !== groupPath);
  return new Map(there.map(([path, { data }]) => [path.slice(groupPath.length + 1), data]));
}

const nodesPath = '/kept';

/** Processes maintain a persistent node each, and interfere with those of others. */
export class PersistentNodeScenario extends TurnScenario {
  /** The expected data, by life of a process. */
  readonly #expected = new Map<string, string>();

  protected async begin(process: RecipeProcess): Promise<() => Promise<void>> {
    const { zk, name, alias, random } = process;
    const path = `${nodesPath}/${name}`;
    this.#expected.set(alias, `${alias}-0`);
    let node = await PersistentNode.start(zk, path, `${alias}-0`);
    let number = 1;
    const nextData = (): string => {
      const data = `${alias}-${number++}`;
      this.#expected.set(alias, data);
      return data;
    };
    return async () => {
      this.checkRunning(node.failed);
      if (random.percent(20)) await node.setData(nextData());
      if (random.percent(40)) await this.#interfere(zk, random.below(2));
      if (random.percent(5)) {
        const isClosed = !(await isRefused(node.close()));
        const found = this.host.truth.get(path);
        const isOwn = isClosed && found?.owner === BigInt.asIntN(64, zk.sessionId);
        this.demand(!isOwn || process.isEnding, 'a closed persistent node is deleted', () => alias);
        node = await this.untilAccepted(process, () => PersistentNode.start(zk, path, nextData()));
      }
      await this.serveBySession(process);
    };
  }

  async #interfere(zk: ZooKeeper, how: number): Promise<void> {
    const { clients, random } = this.host;
    const path = `${nodesPath}/${clients[random.below(clients.length)]?.name}`;
    try {
      if (how === 0) await zk.delete(path);
      else await zk.setData(path, 'changed by another process');
      this.count('interferences');
    } catch (error) {
      if (!(error instanceof NoNodeError) && !isInterruption(error) && !isRefusal(error))
        throw error;
    }
  }

  checkEnd(): void {
    for (const { name, alias, zk } of this.host.clients) {
      const znode = this.host.truth.get(`${nodesPath}/${name}`);
      const wanted = this.#expected.get(alias);
      this.demand(znode?.data === wanted, 'a persistent node exists with its data', () => {
        return `${alias}: ${znode?.data}, expected ${wanted}`;
      });
      const isOwn = znode?.owner === BigInt.asIntN(64, zk.sessionId);
      this.demand(
        isOwn,
        'a persistent node belongs to its session',
        () => `${alias}: ${znode?.owner}`,
      );
    }
  }
}
