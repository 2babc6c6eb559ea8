import {
  type Cluster,
  type ClusterMember,
  LeaderChange,
  type MemberState,
  SignInState,
} from '@meerkat/api';
import { handoverRefusal, isServing, stopText } from '@meerkat/api/text';
import { AdminClient, AdminError } from '../../admin/admin-client.ts';
import { askToStop, type StopQuestion } from '../../admin/ask-to-stop.ts';
import { Members } from '../../admin/members.ts';
import { type AdminOptions, ExitStatus, type StepDownOptions } from '../../admin/options.ts';
import type { Report } from '../../admin/print-report.ts';
import { completeCommands } from '../../base/command-line.ts';
import { proseLines } from '../../base/terminal/prose.ts';
import { findAdmin } from '../../lookup/find-admin.ts';

/** `meerkat member can-stop` and `take-permit`. */
export async function stopReport(options: AdminOptions, question: StopQuestion): Promise<Report> {
  const { permit } = question;
  // The answer of another member would be about that member.
  const admin = await findAdmin(options, permit ? 'change' : 'read', question.member === undefined);
  const member = await askToStop(new AdminClient(admin), question);
  const { safe, hasPermit, obstacle, hasExpired, hasUnusableFiles } = member.stop;
  const sentences = [completeCommands(stopText(member, 'en').sentence)];
  if ((obstacle !== undefined || hasExpired || hasUnusableFiles) && permit)
    sentences.push('To stop it anyway, pass --force.');
  if (safe && permit && isServing(member.state)) {
    sentences.push(
      hasPermit
        ? 'It has the permit: stop it within a minute.'
        : 'It has no permit, so stop no other member meanwhile.',
    );
  }
  return {
    json: member,
    exitStatus: safe ? ExitStatus.ok : ExitStatus.no,
    ...(permit && { hasChange: safe && hasPermit === true }),
    lines: (display) => proseLines(sentences.join(' '), display, safe ? 'green' : 'red'),
  };
}

/** `meerkat member step-down`. */
export async function stepDownReport(options: StepDownOptions): Promise<Report> {
  const { to } = options;
  const admin = await findAdmin(options, 'change');
  if (options.dryRun) return plannedStepDown(await Members.ask(admin, { fresh: true }), to);
  const client = new AdminClient(admin);
  const change = await client.post('/cluster/step-down', LeaderChange, { to });
  return {
    json: change,
    exitStatus: change.asWanted ? ExitStatus.ok : ExitStatus.no,
    hasChange: change.wantedId !== change.formerLeaderId,
    lines: (display) => proseLines(change.explanation, display, change.asWanted ? 'green' : 'red'),
  };
}

/** Makes the checks of the leader, as far as the view of a member shows them. */
async function plannedStepDown({ client, cluster }: Members, to?: string): Promise<Report> {
  if (!(await client.get('/sign-in', SignInState)).superuser)
    throw refusal('only a superuser may', 'Sign in as one.');
  const find = (wanted: MemberState) => cluster.members.find(({ state }) => state === wanted);
  if (find('standalone') !== undefined)
    throw refusal('this server is standalone', 'Only an ensemble has a leader to change.');
  const leader = find('leader');
  if (leader === undefined)
    throw refusal('there is no leader', 'Try again when `meerkat status` shows one.');
  const wanted = successorOf(cluster, to);
  const hasChange = wanted !== leader;
  if (hasChange && find('follower') === undefined)
    throw refusal(`no voter follows ${leader.name}`, 'Start or add one.');
  if (hasChange) requireMeerkat(cluster);
  const expired = handoverRefusal(cluster.members);
  if (expired !== null) throw refusal(expired.why, expired.remedy);
  const text = hasChange
    ? `Would hand over from ${leader.name} to ${wanted?.name ?? 'the first follower that is ready'}.`
    : `${leader.name} leads already.`;
  return {
    json: { formerLeaderId: leader.id, wantedId: wanted?.id ?? null },
    exitStatus: ExitStatus.ok,
    hasChange,
    lines: (display) => proseLines(text, display),
  };
}

function successorOf({ members }: Cluster, to: string | undefined): ClusterMember | undefined {
  if (to === undefined) return undefined;
  const ready = members.filter(({ state }) => state === 'leader' || state === 'follower');
  const wanted = ready.find(({ id, name }) => id === to || name === to);
  if (wanted !== undefined) return wanted;
  const names = ready.map(({ id, name }) => `${id} (${name})`).join(', ');
  throw refusal(`${JSON.stringify(to)} is no voter that serves`, `Name one of these: ${names}.`);
}

function requireMeerkat({ members }: Cluster): void {
  const java = members.find(({ voter, product }) => voter && product === 'ZooKeeper');
  if (java !== undefined)
    throw refusal(`${java.name} runs ZooKeeper`, 'Upgrade that member first.');
}

function refusal(reason: string, hint: string): AdminError {
  return new AdminError({ code: 'NOHANDOVER', message: `Cannot step down: ${reason}.`, hint });
}
