/**
 * Restarts members with other `server.N` lines than those of the ensemble. These may lack voters,
 * change roles, have a voter that never runs, or have groups. Their quorums need not meet.
 */
import { parseQuorumConfig } from '@meerkat/engine';
import { pick, type SeededRandom } from '@meerkat/world';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { memberLine, membersText } from '../members/ensemble-settings.ts';
import { Electorate } from '../model/electorate.ts';
import { linesOf, type ModelMembers } from '../model/model-members.ts';
import { recordOf } from './data-files.ts';
import type { EnsembleWorld } from './ensemble-world.ts';
import { drawGroups } from './membership-changes.ts';

export class OtherLists {
  readonly #random: SeededRandom;
  readonly #world: EnsembleWorld;
  readonly #lists: ModelMembers[] = [];

  constructor(random: SeededRandom, world: EnsembleWorld) {
    this.#random = random;
    this.#world = world;
  }

  /**
   * Kills some members, and gives them one of two other lists. Returns these members.
   *
   * @param isQuorum whether they are as few as are a quorum of that list
   */
  change(isQuorum = false): EnsembleMember[] {
    const [random, world] = [this.#random, this.#world];
    if (!this.#isPromised) return [];
    const isNew = this.#lists.length === 0 || (this.#lists.length === 1 && random.percent(30));
    if (isNew && !this.#addList()) return [];
    const list = pick(random, this.#lists);
    const share = isQuorum ? 100 : pick(random, [30, 70, 100]);
    let changed = world.members.filter(({ id }) => list.lines.has(id) && random.percent(share));
    for (const member of isQuorum ? changed : []) {
      const rest = changed.filter((each) => each !== member);
      if (new Electorate(list).isQuorum(rest.map(({ id }) => id))) changed = rest;
    }
    for (const member of changed) this.#give(member, list);
    return changed;
  }

  /** Kills those of these members that have another list, and gives them that of the ensemble. */
  takeBack(members: readonly EnsembleMember[]): void {
    for (const member of members) if (member.otherList !== null) this.#give(member, null);
  }

  /** Lets the checkers count only the list of the ensemble again. All members must serve by it. */
  forget(): void {
    this.#world.configurations.otherLists.length = 0;
  }

  /** ZooKeeper and 0.3.0 store no lists, and `reconfig` has its own files. */
  get #isPromised(): boolean {
    const { settings, members } = this.#world;
    if (settings.spares > 0 || members.some(({ isJava }) => isJava)) return false;
    if (this.#lists.length > 0) return true;
    return members.every((member) => (recordOf(member)?.lists.length ?? 0) > 0);
  }

  #addList(): boolean {
    const [random, { members, configurations }] = [this.#random, this.#world];
    if (members.some(({ isDamaged, isEmpty }) => isDamaged || isEmpty)) return false;
    const lines = new Map<number, string>();
    const ids = members.map(({ id }) => id);
    for (const id of random.percent(30) ? [...ids, Math.max(...ids) + 1] : ids) {
      const isVoter = random.percent(configurations.isVoter(id) ? 70 : 60);
      const line = memberLine(id, isVoter ? 'participant' : 'observer');
      if (isVoter || random.percent(50)) lines.set(id, line);
    }
    const plain = { version: 0, lines, groups: null };
    const list = random.percent(20) ? { ...plain, groups: drawGroups(random, plain) } : plain;
    const voters = new Electorate(list);
    // Otherwise the way back from a leader with this list would need a third one.
    if (!voters.isQuorum(configurations.voters)) return false;
    this.#lists.push(list);
    configurations.otherLists.push(voters);
    return true;
  }

  #give(member: EnsembleMember, list: ModelMembers | null): void {
    const world = this.#world;
    const { ensemble } = member.config;
    if (ensemble === null) return;
    const text = list === null ? membersText(world.settings) : linesOf(list).join('\n');
    world.crash(member, 'kill');
    member.otherList = list && new Electorate(list);
    member.members = parseQuorumConfig(text);
    member.config = { ...member.config, ensemble: { ...ensemble, members: member.members } };
    world.logEvent(`${member.id} gets the lines ${text.replace(/=host.*:([a-z]).*\n?/g, '$1 ')}`);
  }
}
