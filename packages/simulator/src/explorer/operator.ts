/** Carries out the steps of an operator, on the members and in the ground truth. */

import { planRestore } from '@meerkat/archive';
import { type LossDecision, readHistoryId } from '@meerkat/engine';
import { assert } from '@meerkat/protocol';
import { stoppedMember, withClock } from '../backup/restore-operator.ts';
import { filesOf, replaceFiles } from '../ensemble/data-files.ts';
import { rewriteAsRelease030, runAlone } from '../ensemble/made-disks.ts';
import { acceptShownLoss, discardData } from '../ensemble/shown-loss.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { memberLine } from '../members/ensemble-settings.ts';
import { create, reconfig } from '../model/operations.ts';
import { firstFiles, foreignFiles } from './disks.ts';
import type { Step } from './scenario.ts';
import type { Copy, Site } from './site.ts';
import {
  type Content,
  emptyContent,
  firstContent,
  foreignContent,
  idBeforeRestore,
  machineOf,
  missingIn,
  standaloneContent,
} from './truth.ts';

/** Begins a step. Its effects need time. */
export async function operate(site: Site, step: Step): Promise<void> {
  const { kind, ids } = step;
  const members = ids.map((id) => site.cluster.member(id));
  const [member, other] = members;
  if (kind === 'start') {
    for (const each of member === undefined ? site.startable : members) site.start(each);
  } else if (kind === 'kill') {
    for (const each of member === undefined ? site.up : members) kill(site, each);
  } else if (kind !== 'write') {
    assert(member !== undefined, 'this step names a member');
    if (kind === 'restore') await restore(site, member, other);
    else operateOn(site, member, step);
  }
}

function operateOn(site: Site, member: EnsembleMember, step: Step): void {
  const machine = machineOf(site.truth, member.id);
  switch (step.kind) {
    case 'accept':
    case 'discard':
      return decide(site, member, step.kind);
    case 'alone':
    case 'alone-write':
      return serveAlone(site, member, step.kind === 'alone' ? [] : [site.stepName]);
    case 'reconfig':
      return changeRole(site, member.id);
    case 'list':
      machine.hasOtherList = !machine.hasOtherList;
      break;
    case 'zookeeper':
    case 'release-0.3.0':
      machine.content = { ...machine.content, isOfOtherProgram: true };
      if (step.kind === 'release-0.3.0') rewriteAsRelease030(member);
      break;
    default: {
      const { files, content } = newDiskOf(site, member.id, step);
      replaceFiles(member, files);
      machine.content = content;
      machine.lacksId = step.kind === 'wipe-zookeeper';
    }
  }
  site.start(member, step.kind.endsWith('zookeeper'));
}

function newDiskOf({ setup, truth, cluster, copies }: Site, id: number, step: Step): Copy {
  const { kind, ids } = step;
  if (kind === 'wipe') return { files: new Map(), content: emptyContent };
  if (kind === 'wipe-zookeeper') {
    return { files: new Map(), content: { ...emptyContent, isOfOtherProgram: true } };
  }
  if (kind === 'first') return { files: firstFiles(setup), content: firstContent(setup) };
  if (kind === 'foreign') {
    // If that history has taken the place of this one, the disk is an older copy.
    const origin = truth.marks[0]?.[1] === 'foreign' ? 'older' : 'foreign';
    return { files: foreignFiles(setup, id), content: { ...foreignContent(setup, id), origin } };
  }
  if (kind === 'older' || kind === 'older-epoch') {
    const copy = copies.get(id)?.[kind];
    assert(copy !== undefined, 'the member has had an older disk', id);
    return { files: copy.files, content: { ...copy.content, origin: 'older' } };
  }
  const source = cluster.member(ids[1] ?? 0);
  const { content } = machineOf(truth, source.id);
  return { files: filesOf(source), content: { ...content, origin: 'clone', givenUp: null } };
}

function serveAlone(site: Site, member: EnsembleMember, writes: readonly string[]): void {
  const machine = machineOf(site.truth, member.id);
  const after = standaloneContent(machine.content, site.stepName, writes);
  // If it crashes, the write is not acknowledged, and may or may not be in its log.
  machine.content = { ...after, writes: machine.content.writes };
  runAlone(site.cluster, member, ...writes.map((name) => create(`/${name}`)));
  machine.content = after;
}

function kill(site: Site, member: EnsembleMember): void {
  const machine = machineOf(site.truth, member.id);
  member.crash('kill');
  // The decision was for this process.
  if (machine.isAccepting) machine.content = { ...machine.content, givenUp: null };
  machine.isAccepting = false;
}

function decide({ truth, cluster }: Site, member: EnsembleMember, decision: LossDecision): void {
  const machine = machineOf(truth, member.id);
  const { content } = machine;
  machine.isAccepting = decision === 'accept';
  const givenUp = missingIn(content.writes, truth.promised);
  machine.content = machine.isAccepting ? { ...content, givenUp } : emptyContent;
  if (decision === 'accept') acceptShownLoss(cluster, member);
  else discardData(member);
}

/** The request may end the role of its server, so the reply is not awaited. */
function changeRole(site: Site, id: number): void {
  const { leader } = site.cluster;
  const type = site.look(leader).voters.includes(id) ? 'observer' : 'participant';
  const joining = `server.${id}=${memberLine(id, type)}`;
  const client = site.cluster.open(leader, { timeOut: 1 });
  client.send(...reconfig({ joining, leaving: null, newMembers: null, fromConfig: -1 }));
  // Its session expires meanwhile.
  site.cluster.advanceTicks(5);
}

/** Restores the end of a member's files on all voters but `missing`. */
async function restore(site: Site, from: EnsembleMember, missing?: EnsembleMember): Promise<void> {
  const { cluster, truth } = site;
  const ids = site.look(from).voters.filter((id) => id !== missing?.id);
  const first = stoppedMember(cluster, from.id);
  const [source] = first.histories();
  assert(source !== undefined, 'a member has files');
  // A member refuses an epoch that is not after its own, and the operator then names a later one.
  const lastEpoch = Math.max(...ids.map((id) => stoppedMember(cluster, id).acceptedEpoch()));
  const epoch = 100 * (Math.floor(lastEpoch / 100) + 1);
  const point = { kind: 'latest' } as const;
  const plan = await planRestore(first, { source, point, epoch, newMembers: true });
  const sourceId = readHistoryId(from.disk, from.snapshotDirectory).id;
  const before = machineOf(truth, from.id).content;
  const [formerId, writes] = [idBeforeRestore(before), before.writes];
  const givenUp = missingIn(writes, truth.promised);
  const content: Content = { ...emptyContent, id: site.stepName, epoch, writes, givenUp };
  for (const id of ids) {
    const member = stoppedMember(cluster, id);
    await withClock(cluster, member.stage(plan.snapshot()));
    await withClock(cluster, member.install(epoch, sourceId));
    const machine = machineOf(truth, id);
    const replaced = idBeforeRestore(machine.content) ?? formerId;
    machine.content = { ...content, origin: 'own', owner: id, formerId: replaced };
  }
}
