import type { Cost, CostList, CostsQuery } from '@meerkat/api';
import { adminLimits } from '../base/limits.ts';
import { SharedRuns } from '../base/shared-runs.ts';
import type { Visitor } from '../base/visitor.ts';
import type { MainThread } from '../channel/main-thread.ts';
import type { OtherMembers } from '../inquiries/other-members.ts';
import type { MemberRates } from '../inquiries/questions.ts';
import type { OpenSessions } from '../sessions/open-sessions.ts';
import { CostTable, type Group, groups } from './cost-table.ts';

/** Adds up the costs of clients over all members. */
export class EnsembleCosts {
  readonly #main: MainThread;
  readonly #others: OtherMembers;
  readonly #open: OpenSessions;
  readonly #rates = new SharedRuns(() => this.#askMembers());

  constructor(main: MainThread, others: OtherMembers, open: OpenSessions) {
    this.#main = main;
    this.#others = others;
    this.#open = open;
  }

  /** @throws ApiError unless the visitor is admitted */
  async list(visitor: Visitor, { by, sort, limit = 100 }: CostsQuery): Promise<CostList> {
    await this.#main.ask('admitToSessions', visitor);
    const [{ rates, unmeasured }, sessions] = await Promise.all([
      this.#rates.current(),
      by === 'subtree' ? [] : this.#open.listIfFew(),
    ]);
    const tables = tablesOf(rates);
    // With too many sessions for a list, the rates are still of use.
    for (const { address, users, watches, ephemerals, unreadBytes } of sessions ?? []) {
      const held = {
        sessions: 1,
        watches: watches ?? 0,
        ephemerals,
        unreadBytes: unreadBytes ?? 0,
      };
      if (address !== null) tables.address.add(address, held);
      for (const user of users) tables.user.add(user, held);
    }
    const ranked = (group: Group): Cost[] =>
      (by ?? group) === group ? tables[group].ranked(sort) : [];
    const subtrees = ranked('subtree');
    const paths = subtrees.map(({ name }) => name);
    const readable = new Set(await this.#main.ask('readablePaths', visitor, paths, limit));
    return {
      nowMs: Date.now(),
      address: ranked('address').slice(0, limit),
      user: ranked('user').slice(0, limit),
      subtree: subtrees.filter(({ name }) => readable.has(name)),
      ...(by === 'subtree' && { largest: await this.#main.ask('largestSubtrees', visitor, limit) }),
      unmeasured,
      ...((await this.#main.ask('hidesPaths', visitor)) && { hidesPaths: true }),
    };
  }

  /** The address and the user that cost most, if that is enough to slow others down. */
  async heavyClients(visitor: Visitor): Promise<Cost[]> {
    await this.#main.ask('admitToSessions', visitor);
    const { address, user } = tablesOf((await this.#rates.current()).rates);
    return [address, user]
      .flatMap((table) => table.ranked().slice(0, 1))
      .filter(({ load }) => load >= adminLimits.heavyLoad);
  }

  async #askMembers(): Promise<{ rates: MemberRates[]; unmeasured: string[] }> {
    const { places } = this.#others;
    const [own, ...results] = await Promise.all([
      this.#main.ask('costRates'),
      ...places.map(({ id }) => this.#others.ask(id, 'costs')),
    ]);
    return {
      rates: [
        own,
        ...results.flatMap((result) => (typeof result === 'string' ? [] : result.answer)),
      ],
      unmeasured: places.filter((_, at) => typeof results[at] === 'string').map(({ name }) => name),
    };
  }
}

function tablesOf(members: readonly MemberRates[]): Record<Group, CostTable> {
  const tables = { address: new CostTable(), user: new CostTable(), subtree: new CostTable() };
  for (const group of groups) {
    for (const [name, rates] of members.flatMap((member) => member[group])) {
      tables[group].add(name, rates);
    }
  }
  for (const [path, rates] of members.flatMap(({ znode = [] }) => znode)) {
    tables.subtree.add(path, rates);
  }
  return tables;
}
