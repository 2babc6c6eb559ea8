/** Compares each loss and each wait with the table of lost disks in `docs/internals/design.md`. */
import type { Row } from './rows.ts';
import { hasTwoLists, listOf, type Setup } from './scenario.ts';
import {
  areForeign,
  type Content,
  idBeforeRestore,
  type Machine,
  missingIn,
  type Truth,
} from './truth.ts';

/** A running member, as an operator sees it. */
export interface Running {
  readonly machine: Machine;
  readonly isServing: boolean;
  readonly isLeading: boolean;
  /** The voters of its list. */
  readonly voters: readonly number[];
  readonly listVersion: number;
  readonly runsZooKeeper: boolean;
  /** The members that it has met during its wait, also those that are down now. */
  readonly met: readonly Machine[];
  /** The reason that it gives for a wait. */
  readonly text: string;
}

/** The ensemble after a step. The contents of the disks are those before any synchronisation. */
export interface Scene {
  readonly setup: Setup;
  readonly truth: Truth;
  readonly running: readonly Running[];
}

/** The rows that a scene matches, and the parts of it that match none. */
export interface Result {
  readonly rows: Row[];
  readonly faults: string[];
}

/** The only fault after which the ground truth still holds. */
export const silentWait = 'a member waits and does not say why';

/** Checks an ensemble without a leader. */
export function checkWait(scene: Scene): Result {
  const voters = runningVoters(scene);
  const withHistory = voters.filter(({ machine }) => machine.content.id !== null);
  const groups = (withHistory.length > 0 ? withHistory : voters).map((one) =>
    voters.filter((each) => !areOpposed(one, each)),
  );
  const result: Result = { rows: groups.length === 0 ? ['noQuorum'] : [], faults: [] };
  for (const group of groups) {
    const reason = reasonToWait(scene, group);
    if (typeof reason !== 'string') return { rows: [], faults: [reason.fault] };
    result.rows.push(reason);
    const isPlain = reason === 'noQuorum' || reason === 'listsDiffer';
    if (!isPlain && group.every(isSilent)) result.faults.push(silentWait);
  }
  return result;
}

/** Whether two members lead, each with its own lines and a history that it has had before. */
export function hasTwoEnsembles({ running }: Scene): boolean {
  const [a, b, ...more] = running.filter(({ isLeading }) => isLeading);
  if (a === undefined || b === undefined || more.length > 0) return false;
  const [first, second] = [a.machine.content.id, b.machine.content.id];
  const areOfOneHistory = first === null || second === null || first === second;
  return !areOfOneHistory && String(a.voters) !== String(b.voters);
}

/** Checks the members that do not serve while a leader does, whose content is `served`. */
export function checkAbsent(scene: Scene, leader: Running, served: Content): Result {
  const result: Result = { rows: [], faults: [] };
  for (const member of scene.running.filter(({ isServing }) => !isServing)) {
    // Beside ZooKeeper, a restored history may not get the final id that others follow.
    const staysOut = scene.running.some((each) => each.runsZooKeeper) ? areForeign : mustStayOut;
    if (staysOut(member.machine.content, served)) {
      result.rows.push('foreignDiskStaysOut');
      if (isSilent(member) && !leader.runsZooKeeper) result.faults.push(silentWait);
    } else if (hasTwoLists(scene.setup) && !mayFollow(scene, member, leader)) {
      result.rows.push('listsDiffer');
    } else result.faults.push('a member of this history does not join the leader');
  }
  return result;
}

/** Checks the tree that a leader serves, and the members that have taken it. */
export function checkService(scene: Scene, served: Content): Result {
  const lost = missingIn(served.writes, scene.truth.promised);
  const row = lost.length === 0 ? null : reasonToLose(scene, served, lost);
  const result: Result = { rows: row === null ? [] : [row], faults: [] };
  if (lost.length > 0 && row === null) result.faults.push('an acknowledged write is lost');
  const serving = scene.running.filter(({ isServing }) => isServing);
  const voters = runningVoters(scene).filter(({ isServing }) => isServing);
  if (scene.running.filter(({ isLeading }) => isLeading).length > 1) {
    result.faults.push('two members lead');
  }
  for (const { machine, runsZooKeeper } of serving) {
    const { content, hasServed } = machine;
    const isErased = missingIn(served.writes, content.writes).length > 0;
    if (isErased && mustStayOut(content, served) && !isOverruled(scene, content)) {
      if (runsZooKeeper || isWrongDiskUnnoticed(voters)) result.rows.push('otherProgram');
      else result.faults.push('a member with another history gives up its writes');
    } else if (hasServed && content.origin !== 'own' && lost.length === 0) {
      result.rows.push('replacedDiskJoins');
    }
  }
  return result;
}

function reasonToWait(scene: Scene, group: readonly Running[]): Row | { fault: string } {
  const { setup, truth } = scene;
  if (isListMissed(scene)) return 'listsDiffer';
  if (!isQuorum(scene, group)) return 'noQuorum';
  const decided = group.filter((each) => !isBetweenHistories(scene, each, group));
  if (!isQuorum(scene, decided)) return 'twoHistories';
  if (group.some(({ machine }) => machine.isAccepting) && !group.some((m) => m.runsZooKeeper)) {
    return { fault: 'accept-loss does not end the wait' };
  }
  const isFirstStart = truth.machines.every((m) => !m.hasServed && m.content.epoch === 0);
  if (isFirstStart && !truth.hasCrashed && setup.origin === 'autocreate')
    return { fault: 'a new ensemble does not form' };
  const isIntact = (each: Running): boolean =>
    isKept(each) && (each.runsZooKeeper || !each.machine.lacksId);
  const intact = group.filter((each) => isIntact(each) || isNewAmongAll(scene, each, group));
  const isEnough = group.some((each) => each.runsZooKeeper) ? isQuorum : meetsEveryQuorum;
  if (isEnough(scene, intact)) {
    return { fault: 'it waits although the intact voters meet every quorum' };
  }
  const withNew = group.filter((each) => isIntact(each) || isNew(each, group));
  return isEnough(scene, withNew) ? 'newVoterNeeded' : 'tooFewIntact';
}

function reasonToLose(scene: Scene, served: Content, lost: readonly string[]): Row | null {
  const voters = runningVoters(scene);
  const contents = voters.map(({ machine }) => machine.content);
  const isGivenUp = ({ content, isAccepting }: Machine): boolean => {
    const givenUp = isAccepting ? missingIn(content.writes, lost) : content.givenUp;
    return givenUp !== null && missingIn(givenUp, lost).length === 0;
  };
  if (scene.truth.machines.some(isGivenUp)) return 'acceptedLoss';
  const mayFound = scene.setup.origin === 'autocreate' || voters.length === votersOf(scene).length;
  if (mayFound && contents.every(({ epoch }) => epoch === 0)) return 'otherHistory';
  const replaced = voters.filter((each) => !isKept(each));
  if (served.id === 'foreign' && isQuorum(scene, replaced)) return 'otherHistory';
  const serving = voters.filter(({ isServing }) => isServing);
  if (serving.some((each) => isUnnoticedCopy(each, serving))) return 'olderCopy';
  if (served.writes.some((write) => scene.truth.lostByCopy.includes(write))) return 'olderCopy';
  return isWrongDiskUnnoticed(serving) ? 'otherProgram' : null;
}

/**
 * Whether the lines differ between the running members, or from those of the last leader, and the
 * intact voters are no quorum of each list. A voter counts if all lists have it, or if it is added.
 */
function isListMissed({ setup, truth, running }: Scene): boolean {
  if (!hasTwoLists(setup)) return false;
  const machines = running.flatMap(({ machine, met }) => [machine, ...met]);
  const lists = [truth.voters, ...machines.map(({ hasOtherList }) => listOf(setup, hasOtherList))];
  if (new Set(lists.map(String)).size === 1) return false;
  const counts = (id: number): boolean =>
    lists.every((list) => list.includes(id)) ||
    (setup.lists === 'growing' && !truth.voters.includes(id));
  const ids = running.filter(isKept).map(({ machine }) => machine.id);
  return lists.some(
    (list) => 2 * list.filter((id) => ids.includes(id) && counts(id)).length <= list.length,
  );
}

/** A restored quorum takes in the members from before, also those of an unfinished restore. */
function mustStayOut(content: Content, served: Content): boolean {
  const isReplaced = served.formerId !== null && idBeforeRestore(content) === served.formerId;
  return areForeign(content, served) && !isReplaced;
}

/** Whether an operator has chosen a member over this disk, which was not foreign until then. */
function isOverruled({ running }: Scene, content: Content): boolean {
  return running.some(
    ({ machine }) => machine.isAccepting && !areForeign(machine.content, content),
  );
}

/** Whether a voter has met another one whose history it could have, and `group` cannot. */
function isBetweenHistories(scene: Scene, voter: Running, group: readonly Running[]): boolean {
  const known = [...scene.running.map(({ machine }) => machine), ...voter.met];
  const isRival = ({ id, content }: Machine): boolean =>
    votersOf(scene).includes(id) &&
    group.some(({ machine }) => areForeign(machine.content, content));
  return known.filter(isRival).some(({ content }) => !areForeign(voter.machine.content, content));
}

/** Whether the two list each other, and a quorum of the member's list vouches for the leader. */
function mayFollow({ running }: Scene, member: Running, leader: Running): boolean {
  const { voters, machine } = member;
  const vouching = running.filter((each) => (each === member ? isKept(each) : each.isServing));
  const count = vouching.filter((each) => voters.includes(each.machine.id)).length;
  const listEachOther = voters.includes(leader.machine.id) && leader.voters.includes(machine.id);
  return listEachOther && 2 * count > voters.length;
}

function areOpposed(a: Running, b: Running): boolean {
  return areForeign(a.machine.content, b.machine.content);
}

function isKept({ machine }: Running): boolean {
  return machine.content.origin === 'own';
}

/** Whether a voter has an older copy of its own disk, from the last epoch that `group` knows. */
function isUnnoticedCopy({ machine }: Running, group: readonly Running[]): boolean {
  const { origin, owner, epoch } = machine.content;
  if ((origin !== 'older' && origin !== 'clone') || owner !== machine.id) return false;
  return group.every((other) => (other.machine.content.memory[owner] ?? 0) <= epoch);
}

function isNew({ machine }: Running, group: readonly Running[]): boolean {
  return !machine.hasServed && group.every((other) => !other.machine.content.memory[machine.id]);
}

function isNewAmongAll(scene: Scene, voter: Running, group: readonly Running[]): boolean {
  const isUnharmed = (each: Running): boolean => isKept(each) || isNew(each, group);
  // Without `db.autocreate`, an empty disk is taken for a lost one.
  const hasDatabase =
    scene.setup.origin === 'autocreate' || voter.machine.content.origin !== 'empty';
  return hasDatabase && group.length === votersOf(scene).length && group.every(isUnharmed);
}

function isQuorum(scene: Scene, some: readonly Running[]): boolean {
  return 2 * some.length > votersOf(scene).length;
}

function meetsEveryQuorum(scene: Scene, some: readonly Running[]): boolean {
  return 2 * some.length >= votersOf(scene).length;
}

function isSilent({ text, runsZooKeeper }: Running): boolean {
  return text === '' && !runsZooKeeper;
}

/**
 * Whether ZooKeeper or 0.3.0 has written a wrong disk, or all the others, which then know nothing.
 */
function isWrongDiskUnnoticed(serving: readonly Running[]): boolean {
  const isOfOtherProgram = ({ machine }: Running): boolean => machine.content.isOfOtherProgram;
  const [kept, wrong] = [serving.filter(isKept), serving.filter((each) => !isKept(each))];
  if (wrong.length === 0) return false;
  return wrong.some(isOfOtherProgram) || (kept.length > 0 && kept.every(isOfOtherProgram));
}

/** The newest list of a running member; of lists without versions, the longest. */
function votersOf({ running }: Scene): readonly number[] {
  const [newest] = running.toSorted(
    (a, b) => b.listVersion - a.listVersion || b.voters.length - a.voters.length,
  );
  return newest?.voters ?? [];
}

function runningVoters(scene: Scene): Running[] {
  const voters = votersOf(scene);
  return scene.running.filter(({ machine }) => voters.includes(machine.id));
}
