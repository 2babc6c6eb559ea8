import { existsSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { counted } from '@meerkat/api/text';
import type { RestorePlan, StoppedMember } from '@meerkat/archive';
import { isBucket } from '@meerkat/archive/node';
import { type Rule, votersOf } from '@meerkat/engine';
import { formatZxid, shellWord } from '@meerkat/protocol';
import { applyAdvice, changeFields, closingLine } from '../../base/change.ts';
import { asSameUser, commandLine, type OptionValues } from '../../base/command-line.ts';
import { printJson, printLine } from '../../base/run-operation.ts';
import { stampJson, stampText } from '../../base/time-text.ts';
import { filesOfMembers } from '../backup/other-members.ts';
import { pointJson, pointText } from '../points.ts';
import { splitJson, splitOf, splitWarning } from '../split-deletion.ts';
import { storeCommand } from '../store-commands.ts';
import { listed } from '../subtree/plan-output.ts';
import type { RestoreOptions } from './restore-options.ts';

/** Prints the plan or the result of a restore, and the next step. */
export function printRestore(report: Report): void {
  if (report.options.json) return printJson(reportJson(report));
  const next = report.options.apply ? afterApply(report) : afterPlan(report);
  for (const line of [...description(report), ...next]) printLine(line);
}

/** The restore of one member, planned or written. */
export type Outcome = {
  readonly epoch: number;
  /** The restore in the store, and the ids of the members that have its snapshot. */
  readonly stored?: { readonly name: string; readonly ready: readonly number[] };
} & (
  | { readonly kind: 'first'; readonly plan: RestorePlan; readonly beginsLine: boolean }
  | { readonly kind: 'further'; readonly znodeCount: number }
  | { readonly kind: 'interrupted' }
);

type Report = Outcome & {
  /** The path of zoo.cfg. */
  readonly file: string;
  readonly member: StoppedMember;
  readonly options: RestoreOptions;
  /** The result of `findRunningMember`. */
  readonly running: string | null;
  /** The step that the backup still needs. */
  readonly backupAdvice: string | null;
};

function description(report: Report): string[] {
  const { epoch, options } = report;
  if (report.kind === 'interrupted') {
    return [
      `${options.apply ? 'finished' : 'plan: finish'} the interrupted restore into epoch ${epoch}, and nothing else`,
    ];
  }
  const verb = options.apply ? 'restored' : 'plan: restore';
  if (report.kind === 'further') {
    return [
      `${verb} the same snapshot as on the first member: ${counted(report.znodeCount, 'znode')}, epoch ${epoch}`,
    ];
  }
  const { firstOut, tornLogPath } = report.plan.target;
  const notes = [
    firstOut !== null && `the first transaction left out is ${stampText(firstOut)}`,
    tornLogPath !== null &&
      `${tornLogPath} ends with an unreadable transaction, as after a crash; another member may have it`,
    ...planNotes(report.plan, report),
    report.beginsLine &&
      !options.apply &&
      'the backup continues from this restore; for a test, pass --clone',
  ];
  return [
    `${verb} to ${pointText(report.plan.target)}${firstOut ? '' : ', where the source ends'}`,
    ...notes.filter((note) => note !== false).map((note) => `  ${note}`),
  ];
}

function planNotes(plan: RestorePlan, { file, options }: Report): (string | false)[] {
  const { expiringCount, unstored, target, gap } = plan;
  return [
    `${counted(plan.znodeCount, 'znode')} in epoch ${plan.epoch}; ${digestTexts[target.digest]}`,
    `${counted(plan.sessionCount, 'session')} and ${counted(plan.ephemerals.length, 'ephemeral')} left out`,
    raisedText(plan),
    ...accessNotes(plan, options.clone === true),
    plan.splitDeletion !== null && splitWarning(splitOf(plan.splitDeletion)),
    gap !== null &&
      `the backup has a gap between ${formatZxid(gap.afterZxid)} and ${formatZxid(gap.beforeZxid)}; ` +
        `for the state before it, pass --at ${formatZxid(gap.afterZxid)}`,
    options.openAcl === true && 'every client has all permissions',
    expiringCount > 0 &&
      `${counted(expiringCount, 'TTL znode')} will expire within a minute${options.renewTtl ? '' : '; see --renew-ttl'}`,
    unstored !== null &&
      target.firstOut === null &&
      !options.back &&
      !options.apply &&
      `the files of this member go on to ${stampText(unstored)}; to keep that, pass --source ${shellWord(file)}`,
    ...plan.products.map(
      ({ name, path }) =>
        `${path} belongs to ${name}, with state outside the tree: see docs/guides/recovery.md#applications-with-state-of-their-own before you start it`,
    ),
  ];
}

const digestTexts = {
  equal: 'digest equal',
  absent: 'no digest to compare',
  fuzzy: 'not verified, and possibly inconsistent',
};

function raisedText({ raised }: RestorePlan): string {
  if (raised === null) return 'versions and sequence counters stay as they were then';
  return raised.skipAhead > 0
    ? `all versions and sequence counters raised by ${raised.skipAhead}, for changes that no file has`
    : `versions or sequence counters of ${counted(raised.count, 'znode')} raised`;
}

function afterPlan({ running, options }: Report): string[] {
  const first = running === null ? [] : [`First stop all members, since ${running}.`];
  // A time like -2h would have moved on.
  const point = options.before ?? options.at;
  const time =
    point?.kind === 'time'
      ? `--${options.before ? 'before' : 'at'} ${new Date(point.timeMs).toJSON()} `
      : '';
  return [...first, applyAdvice(options, time)].concat(closingLine(true, true) ?? []);
}

function afterApply(report: Report): string[] {
  const former = formerDirectories(report);
  return [
    ...(former.length === 0 ? [] : [`The old files are in ${former.join(' and ')}.`]),
    ...(report.backupAdvice === null ? [] : [report.backupAdvice]),
    ...(report.options.startsMember ? [] : nextSteps(report)),
  ];
}

function nextSteps(report: Report): string[] {
  const { member, stored, options, kind } = report;
  const missing = missingVoters(report);
  if (missing.length === 0) {
    const count = voters(member).length;
    return [count > 1 ? `All ${count} voters are ready: start them.` : 'Start the server.'];
  }
  if (stored === undefined && kind === 'further')
    return ['Start the members when all voters have this snapshot.'];
  const servers = `server${missing.length > 1 ? 's' : ''} ${missing.join(', ')}`;
  const stop = `Do NOT start this member before the other voters are restored. On ${servers}`;
  const place = options.source ?? '';
  const source = isBucket(place) ? place : resolve(place);
  if (stored !== undefined)
    return [`${stop}:`, ...commandsOfOthers(report, { source, as: stored.name })];
  if (kind === 'first' && isRepeatable(options)) {
    const same = {
      source,
      at: formatZxid(report.plan.target.zxid),
      epoch: String(report.epoch),
      path: options.path,
      'open-acl': options.openAcl,
      'unverified-is-fine': options.unverifiedIsFine,
    };
    return [`${stop}:`, ...commandsOfOthers(report, same)];
  }
  const path = member.snapshotPath(report.epoch);
  return [`${stop}, with a copy of ${path}:`, ...commandsOfOthers(report, { as: basename(path) })];
}

/** Returns the commands of the missing voters, with the options that they need like this one. */
function commandsOfOthers(report: Report, state: OptionValues): string[] {
  const { file, member, options } = report;
  const values = {
    ...state,
    'client-configuration': options.clientConfiguration,
    'ignore-clock': options.ignoreClock,
    'ignore-running': options.ignoreRunning,
    clone: options.clone,
    apply: true,
  };
  const command = state.source === undefined ? commandLine : storeCommand;
  return filesOfMembers(file, member.config.serverId, missingVoters(report)).map(
    (each) => `  ${asSameUser(command(['restore', each], values))}`,
  );
}

/** Whether the tree depends neither on the files of this member nor on its clock. */
function isRepeatable({ clone, back, renewTtl, fuzzyIsFine }: RestoreOptions): boolean {
  return clone === true && !back && !renewTtl && !fuzzyIsFine;
}

function voters({ config: { ensemble } }: StoppedMember): readonly number[] {
  return ensemble === null ? [] : votersOf(ensemble.members);
}

function missingVoters({ member, stored }: Report): number[] {
  const ready = stored?.ready ?? [member.config.serverId];
  return voters(member).filter((id) => !ready.includes(id));
}

function formerDirectories({ member, epoch }: Report): string[] {
  return member.formerDirectories(epoch).filter((path) => existsSync(path));
}

function reportJson(report: Report): object {
  const { kind, epoch, stored, running, backupAdvice } = report;
  return {
    kind,
    epoch,
    running,
    backupAdvice,
    applied: report.options.apply === true,
    ...changeFields(!report.options.apply, true),
    name: stored?.name ?? null,
    missingVoters: stored === undefined ? null : missingVoters(report),
    snapshot: report.member.snapshotPath(epoch),
    oldFiles: formerDirectories(report)[0] ?? null,
    oldLogs: formerDirectories(report).at(-1) ?? null,
    ...(kind === 'first' ? planJson(report.plan) : {}),
  };
}

function planJson(plan: RestorePlan): object {
  const { target, gap, unstored } = plan;
  return {
    ...pointJson(target),
    tornLog: target.tornLogPath,
    unstored: unstored && stampJson(unstored),
    gap: gap && { after: formatZxid(gap.afterZxid), before: formatZxid(gap.beforeZxid) },
    splitDeletion: splitJson(plan.splitDeletion && splitOf(plan.splitDeletion)),
    digest: target.digest,
    znodeCount: plan.znodeCount,
    sessionCount: plan.sessionCount,
    ephemerals: plan.ephemerals,
    expiringCount: plan.expiringCount,
    raised: plan.raised,
    products: plan.products,
    access: plan.access,
  };
}

/** Says what a restore does with rules and users, and what it cannot know. */
function accessNotes({ access }: RestorePlan, isClone: boolean): string[] {
  if (access === null) return [];
  if (isClone)
    return ['a clone has the rules of that time, so users that were removed since get in'];
  const { keptRules, returnedRules, hasLaterRecord, narrowedAtRoot, isComplete } = access;
  const update = 'after the start, run meerkat folder update with the latest ensemble folder';
  return [
    keptRules.length > 0 && `later rules stay: ${rulesText(keptRules)}`,
    returnedRules.length > 0 && `removed rules hold again: ${rulesText(returnedRules)}`,
    narrowedAtRoot.length > 0 &&
      `permissions on / that were taken away later stay away: ${listed([...narrowedAtRoot]).join(', ')}`,
    hasLaterRecord && `users that were added later lack their ACL entries: ${update}`,
    !isComplete &&
      `rules that no file has are lost, so a user that was just removed or confined may be free: ${update}, and check meerkat rules`,
  ].filter((note) => note !== false);
}

function rulesText(rules: readonly Rule[]): string {
  return listed(rules.map(({ kind, client }) => `${kind} ${JSON.stringify(client)}`)).join(', ');
}
