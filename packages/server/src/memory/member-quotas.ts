import { memoryLimits, type QuotaKind, quotasOf, type Replica } from '@meerkat/engine';
import type { Inquirer } from '../members/inquirer.ts';
import { roomQuestion } from '../members/inquiry.ts';
import type { ProcessMemory } from '../runtime/process-memory.ts';

type Quotas = Record<QuotaKind, number>;

/**
 * Gives a replica the least quotas of all members. Each voter asks the others, because it may have
 * to lead while the smallest one is down. It keeps the last answer of that one, so that it can
 * return.
 */
export class MemberQuotas {
  readonly #replica: Pick<Replica, 'member' | 'config' | 'state'>;
  readonly #process: Pick<ProcessMemory, 'limits'>;
  readonly #inquirer: Pick<Inquirer, 'ask'>;
  /** The other members that were asked. Those without a limit or an answer have no quotas. */
  readonly #others = new Map<number, { quotas: Quotas | null; isAnswerDue: boolean }>();

  constructor(
    replica: Pick<Replica, 'member' | 'config' | 'state'>,
    process: Pick<ProcessMemory, 'limits'>,
    inquirer: Pick<Inquirer, 'ask'>,
  ) {
    this.#replica = replica;
    this.#process = process;
    this.#inquirer = inquirer;
  }

  /** @param asksAll whether it also asks the members that it has asked before */
  update(asksAll: boolean): void {
    const { member, config } = this.#replica;
    const members = member?.view.current.config.members;
    for (const id of this.#others.keys()) if (!members?.has(id)) this.#others.delete(id);
    this.#setLeast();
    if (member?.role !== 'leading' && member?.role !== 'following') return;
    for (const id of members?.keys() ?? []) {
      const isDue = id !== config.serverId && (asksAll || !this.#others.has(id));
      if (isDue && member.takesInquiries(id) === true) void this.#ask(id);
    }
  }

  /**
   * Answers `roomQuestion`. Leaders of 0.5 and 0.6 count 24 bytes more for a znode and ACLs three
   * times, so `dataBytes` is the quota in their terms.
   */
  answer(): string {
    const { limits } = this.#process;
    if (limits.memoryBytes === Infinity) return 'null';
    const { znodes, acls } = this.#replica.state.tree;
    const { data, acl } = quotasOf(limits);
    const { reserveShare } = memoryLimits;
    return JSON.stringify({
      memoryBytes: limits.memoryBytes,
      dataBytes: data + 24 * znodes.count + 2 * acls.heapBytes,
      aclBytes: acl,
      reserve: { dataBytes: reserveShare * data, aclBytes: reserveShare * acl },
    });
  }

  async #ask(id: number): Promise<void> {
    const other = this.#others.get(id) ?? { quotas: null, isAnswerDue: false };
    if (other.isAnswerDue) return;
    this.#others.set(id, other);
    other.isAnswerDue = true;
    const result = await this.#inquirer.ask(id, roomQuestion);
    other.isAnswerDue = false;
    if (result === 'unreachable') return;
    other.quotas = result === 'unsupported' ? null : quotasIn(result.answer);
    this.#setLeast();
  }

  #setLeast(): void {
    const { config, state } = this.#replica;
    const own = quotasOf(this.#process.limits);
    for (const kind of ['data', 'acl'] as const) {
      let [bytes, serverId] = [own[kind], config.serverId];
      for (const [id, { quotas }] of this.#others) {
        if (quotas !== null && quotas[kind] < bytes) [bytes, serverId] = [quotas[kind], id];
      }
      state.quotas[kind].set(bytes, serverId);
    }
  }
}

/** Version 0.5 names no limit, but the size that the data may have. */
function quotasIn(answer: string): Quotas | null {
  try {
    const room = JSON.parse(answer) as {
      memoryBytes?: number;
      dataBytes: number;
      aclBytes: number;
    };
    const { memoryBytes, dataBytes, aclBytes: acl } = room;
    const data =
      memoryBytes === undefined ? dataBytes : quotasOf({ memoryBytes, heapBytes: 0 }).data;
    return Number.isFinite(data) && Number.isFinite(acl) ? { data, acl } : null;
  } catch {
    return null;
  }
}
