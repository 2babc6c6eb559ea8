/** Lists the steps that an operator can take in a state. */
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { hasTwoLists, listOf, type Step, type StepKind } from './scenario.ts';
import type { Site } from './site.ts';
import { machineOf } from './truth.ts';

/**
 * Whether a step gives a member other files than those it has left. A search limits their number.
 */
export function changesDisk({ kind }: Step): boolean {
  return /^(wipe|first|older|clone|foreign|alone|restore)/.test(kind);
}

export function offeredSteps(site: Site): Step[] {
  const steps = site.cluster.members.flatMap((member) =>
    member.isUp ? stepsWhileUp(site, member) : stepsWhileDown(site, member),
  );
  if (site.up.length > 1) steps.push({ kind: 'kill', ids: [] });
  if (site.startable.length > 1) steps.push({ kind: 'start', ids: [] });
  if (site.leader !== undefined) steps.push({ kind: 'write', ids: [] }, ...changesOfRoles(site));
  return steps;
}

function stepsWhileUp(site: Site, member: EnsembleMember): Step[] {
  const { machine, isServing, runsZooKeeper, voters, text } = site.look(member);
  const mayDecide = !isServing && !runsZooKeeper && machine.content.origin !== 'empty';
  const isVoter = voters.includes(member.id);
  return stepsIf(member, {
    kill: true,
    accept: mayDecide && isVoter && !machine.isAccepting,
    discard: mayDecide && text.includes('member discard-data'),
  });
}

function stepsWhileDown(site: Site, member: EnsembleMember): Step[] {
  const { setup, truth, cluster } = site;
  const { origin, epoch, isOfOtherProgram } = machineOf(truth, member.id).content;
  const isStartable = site.startable.includes(member);
  // A server does not start with a list that lacks itself.
  const next = listOf(setup, !machineOf(truth, member.id).hasOtherList);
  const list = stepsIf(member, { list: hasTwoLists(setup) && next.includes(member.id) });
  if (!isStartable) return list;
  const { older, 'older-epoch': ofEpoch } = site.copies.get(member.id) ?? {};
  const hasDatabase = origin !== 'empty' || setup.origin === 'autocreate';
  const hasRecord = member.disk.sizeBytes(`${member.snapshotDirectory}/historyId`) > 0;
  const steps = stepsIf(member, {
    start: true,
    wipe: origin !== 'empty',
    'wipe-zookeeper':
      origin === 'own' && setup.origin === 'autocreate' && site.leader !== undefined,
    first: origin !== 'first' && setup.origin !== 'autocreate',
    older: older !== undefined,
    'older-epoch': ofEpoch !== undefined && ofEpoch !== older,
    foreign: origin !== 'foreign',
    alone: hasDatabase && origin !== 'standalone',
    'alone-write': hasDatabase,
    zookeeper: origin === 'own',
    'release-0.3.0': origin === 'own' && hasRecord && !isOfOtherProgram,
    restore: site.up.length === 0 && epoch > 0 && origin === 'own' && member.isVoter,
  });
  const others = cluster.members.filter((other) => other !== member);
  const mayRestore = steps.some(({ kind }) => kind === 'restore') && setup.voters > 2;
  for (const { id, isVoter } of others) {
    const ids = [member.id, id];
    if (machineOf(truth, id).content.epoch > 0) steps.push({ kind: 'clone', ids });
    if (mayRestore && isVoter) steps.push({ kind: 'restore', ids });
  }
  return [...steps, ...list];
}

/** The changes that leave two voters, and a quorum that serves. */
function changesOfRoles(site: Site): Step[] {
  if (site.setup.lists !== 'dynamic') return [];
  const { voters } = site.look(site.cluster.leader);
  return site.cluster.members.flatMap((member) => {
    const { id } = member;
    const next = voters.includes(id) ? voters.filter((each) => each !== id) : [...voters, id];
    const serving = next.filter((each) => site.cluster.member(each).isServing);
    return stepsIf(member, { reconfig: next.length >= 2 && 2 * serving.length > next.length });
  });
}

function stepsIf({ id }: EnsembleMember, conditions: Partial<Record<StepKind, boolean>>): Step[] {
  const kinds = Object.keys(conditions) as StepKind[];
  return kinds.filter((kind) => conditions[kind]).map((kind) => ({ kind, ids: [id] }));
}
