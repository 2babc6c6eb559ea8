import assert from 'node:assert/strict';
import { tmpdir } from 'node:os';
import {
  planSubtree,
  planUndo,
  resolvePoint,
  type SubtreeRequest,
  type UndoRequest,
} from '@meerkat/archive';
import { ScratchFile } from '@meerkat/archive/scratch-file';
import { connect, type ZooKeeper } from '@meerkat/client';
import { asZxid, type Zxid } from '@meerkat/protocol';
import {
  type CheckedRepair,
  checkRepair,
  clientLiveTree,
  type LiveTree,
  type PlanReport,
  type Repair,
  Written,
  writeRepair,
} from '@meerkat/subtree';
import { openSource } from '#packages/cli/src/past/open-source.ts';
import { until } from '../until.ts';

/** A server, or a member of an ensemble. */
interface Server {
  readonly connectString: string;
  readonly dataDirectory: string;
}

/** A repair, with the fields of its report. */
export type Plan = CheckedRepair & PlanReport;

/** A session that plans and applies restores inside the test process. */
export class EditedTree {
  readonly zk: ZooKeeper;
  readonly tree: LiveTree;
  readonly scratch = new ScratchFile(tmpdir, '');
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
  async plan(path: string, zxid: Zxid, options: Partial<SubtreeRequest> = {}): Promise<Plan> {
    const source = await openSource(this.#server.dataDirectory);
    return this.#check(
      await planSubtree(source, this.tree, this.scratch, { path, zxid, ...options }),
    );
  }

  /** Plans the undo of a transaction, or of a range. */
  async planUndo(firstZxid: Zxid, options: Partial<UndoRequest> = {}): Promise<Plan> {
    const source = await openSource(this.#server.dataDirectory);
    return this.#check(
      await planUndo(source, this.scratch, { firstZxid, lastZxid: firstZxid, ...options }),
    );
  }

  /** Writes a plan that has no problems, and returns the zxids. */
  async apply(plan: Plan): Promise<Zxid[]> {
    assert.deepEqual(problems(plan), []);
    const written = new Written('undo');
    await writeRepair(this.tree, plan, written);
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
    this.scratch[Symbol.dispose]();
    return this.zk.close();
  }

  async #check(repair: Repair): Promise<Plan> {
    const { tree, scratch } = this;
    const checked = await checkRepair(
      { tree, scratch, raise: true, listedCharactersMax: Infinity },
      repair,
    );
    return { ...checked, ...checked.report };
  }
}

/** Returns the conflicts and obstacles of a plan as sentences. */
export function problems({ conflicts, obstacles }: Plan): string[] {
  return [...conflicts.items, ...obstacles.items].map(({ path, reason }) => `${path} ${reason}`);
}

/** Waits until a member's log has a transaction. The others can commit it earlier. */
export async function untilLogged(dataDirectory: string, zxid: Zxid): Promise<void> {
  await until('the transaction is in the log', async () => {
    const source = await openSource(dataDirectory);
    return resolvePoint(source, { kind: 'zxid', zxid }).catch(() => false);
  });
}
