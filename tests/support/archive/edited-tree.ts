import assert from 'node:assert/strict';
import {
  planSubtree,
  planUndo,
  resolvePoint,
  type SubtreeRequest,
  type UndoRequest,
} from '@meerkat/archive';
import { connect, type ZooKeeper } from '@meerkat/client';
import { asZxid, type Zxid } from '@meerkat/protocol';
import {
  type CheckedPlan,
  checkPlan,
  clientLiveTree,
  type LiveTree,
  Written,
  writeParts,
} from '@meerkat/subtree';
import { openSource } from '#packages/cli/src/past/open-source.ts';
import { until } from '../until.ts';

/** A server, or a member of an ensemble. */
interface Server {
  readonly connectString: string;
  readonly dataDirectory: string;
}

/** A session that plans and applies restores inside the test process. */
export class EditedTree {
  readonly zk: ZooKeeper;
  readonly tree: LiveTree;
  readonly #server: Server;

  private constructor(server: Server, zk: ZooKeeper, requestBytesMax: number) {
    this.#server = server;
    this.zk = zk;
    this.tree = clientLiveTree(zk, requestBytesMax);
  }

  /** Connects with a digest credential; by default that of `superuserKey`. */
  static async open(
    server: Server,
    auth = 'super:s3',
    requestBytesMax = 1_048_575,
  ): Promise<EditedTree> {
    const zk = await connect(server.connectString, {
      auth: [{ scheme: 'digest', auth }],
      sessionTimeoutMs: 40_000,
    });
    return new EditedTree(server, zk, requestBytesMax);
  }

  /** The zxid of the last reply. */
  get zxid(): Zxid {
    return asZxid(Number(this.zk.lastZxid));
  }

  /** Plans the restore of a subtree. */
  async plan(
    path: string,
    zxid: Zxid,
    options: Partial<SubtreeRequest> = {},
  ): Promise<CheckedPlan> {
    const source = await openSource(this.#server.dataDirectory);
    return checkPlan(this.tree, await planSubtree(source, this.tree, { path, zxid, ...options }));
  }

  /** Plans the undo of a transaction, or of a range. */
  async planUndo(firstZxid: Zxid, options: Partial<UndoRequest> = {}): Promise<CheckedPlan> {
    const source = await openSource(this.#server.dataDirectory);
    return checkPlan(
      this.tree,
      await planUndo(source, this.tree, { firstZxid, lastZxid: firstZxid, ...options }),
    );
  }

  /** Writes a plan that has no problems, and returns the zxids. */
  async apply(plan: CheckedPlan): Promise<Zxid[]> {
    assert.deepEqual(problems(plan), []);
    const written = new Written('undo');
    await writeParts(this.tree, plan, written);
    return written.zxids;
  }

  /** Returns data and ACL of all znodes of a subtree, and the given fields of their Stats. */
  async dump(path: string, ...fields: ('version' | 'cversion' | 'aversion')[]): Promise<object[]> {
    const [{ text, stat }, { acl }, names] = await Promise.all([
      this.zk.getData(path),
      this.zk.getAcl(path),
      this.zk.getChildren(path),
    ]);
    const children = await Promise.all(
      names.sort().map((name) => this.dump(`${path}/${name}`, ...fields)),
    );
    return [{ path, text, acl, numbers: fields.map((field) => stat[field]) }, ...children.flat()];
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.zk.close();
  }
}

/** Returns the conflicts and obstacles of a plan as sentences. */
export function problems({ conflicts, obstacles }: CheckedPlan): string[] {
  return [...conflicts, ...obstacles].map(({ path, reason }) => `${path} ${reason}`);
}

/** Waits until a member's log has a transaction. The others can commit it earlier. */
export async function untilLogged(dataDirectory: string, zxid: Zxid): Promise<void> {
  await until('the transaction is in the log', async () => {
    const source = await openSource(dataDirectory);
    return resolvePoint(source, { kind: 'zxid', zxid }).catch(() => false);
  });
}
