import {
  AnySession,
  type ClusterMember,
  CostList,
  EndedSessionList,
  LeaderChange,
  LockList,
  RuleList,
  SessionList,
} from '@meerkat/api';
import { isServing, laxMemberText, ruleText, stopText } from '@meerkat/api/text';
import { printable } from '../terminal/printable.ts';
import { joinBlocks, proseLines } from '../terminal/prose.ts';
import { type Column, type Display, displayOf, tableLines } from '../terminal/table.ts';
import { AdminClient, AdminError, type AdminTarget } from './admin-client.ts';
import { askToStop } from './ask-to-stop.ts';
import { costLines } from './cost-lines.ts';
import { lockLines } from './lock-lines.ts';
import { findTarget, Members } from './members.ts';
import {
  type AdminOptions,
  costOrderOf,
  ExitStatus,
  type LocksOptions,
  type RuleChange,
  type SessionsOptions,
  type StatusOptions,
  type StepDownOptions,
  sessionOrderOf,
} from './options.ts';
import { endedSessionLines, sessionDetailLines, sessionLines } from './session-lines.ts';
import { statusLines } from './status-lines.ts';

/** The answer of a command, for scripts and for people. */
export interface Report {
  readonly json: unknown;
  readonly exitStatus: number;
  lines(display: Display): string[];
}

/** Prints the report of a member that serves, or the failure, and sets the exit status. */
export function printReport(
  options: AdminOptions,
  ask: (client: AdminClient) => Promise<Report>,
): Promise<void> {
  return printAnswer(options, async () => ask(await servingClient(await findTarget(options))));
}

/** Returns a client that begins with a member that serves, if there is a choice. */
export async function servingClient(target: AdminTarget): Promise<AdminClient> {
  return target.urls.length > 1 ? (await Members.ask(target)).client : new AdminClient(target);
}

/** Prints a report, or its failure to stderr, and sets the exit status of the process. */
export async function printAnswer(
  options: AdminOptions,
  ask: () => Promise<Report>,
): Promise<void> {
  // `console` ignores a closed pipe, as in `meerkat sessions | head`.
  try {
    const report = await ask();
    const lines = options.json ? jsonLines(report.json) : report.lines(displayOf(process.stdout));
    console.log(lines.join('\n'));
    process.exitCode = report.exitStatus;
  } catch (error) {
    printFailure(error, options);
  }
}

/** Prints an `AdminError` and sets the exit status. Throws other errors. */
export function printFailure(error: unknown, options: AdminOptions): void {
  if (!(error instanceof AdminError)) throw error;
  const { code, message, advice: hint } = error;
  const lines = options.json ? jsonLines({ code, message, hint }) : [message, hint].map(printable);
  console.error(lines.join('\n'));
  process.exitCode = code === 'UNKNOWNSESSION' ? ExitStatus.no : ExitStatus.noAnswer;
}

/** `meerkat status`. */
export async function statusReport(options: StatusOptions): Promise<Report> {
  if (options.canStop !== undefined) {
    // The answer of another member would be about that member.
    const client = new AdminClient(await findTarget(options, options.canStop === true));
    return stopReport(await askToStop(client, options), options);
  }
  const { first, chosen } = await Members.find(options, { fresh: true });
  // Only a member itself knows why it waits, so its view stays unless it lacks the leader.
  const { cluster } = first.cluster.leaderId === null ? chosen : first;
  const findings = [cluster.health, cluster.backup, ...cluster.limits, ...(cluster.memory ?? [])];
  const statuses = findings.map((finding) => ExitStatus[finding?.level ?? 'ok']);
  const wait = cluster === first.cluster ? undefined : first.cluster.health.wait?.text;
  return {
    json: cluster,
    exitStatus: Math.max(...statuses),
    lines: (display) =>
      joinBlocks(
        statusLines(cluster, display),
        wait === undefined ? [] : proseLines(`${first.url} reports: ${wait}`, display, 'yellow'),
      ),
  };
}

function stopReport(member: ClusterMember, { permit }: StatusOptions): Report {
  const { safe, hasPermit, obstacle } = member.stop;
  const sentences = [stopText(member, 'en').sentence];
  if (obstacle !== undefined) sentences.push('To stop it anyway, pass --force.');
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
    lines: (display) => proseLines(sentences.join(' '), display, safe ? 'green' : 'red'),
  };
}

/** `meerkat step-down`. */
export async function stepDownReport(options: StepDownOptions): Promise<Report> {
  const { to } = options;
  const client = new AdminClient(await findTarget(options));
  const change = await client.post('/cluster/step-down', LeaderChange, { to });
  return {
    json: change,
    exitStatus: change.asWanted ? ExitStatus.ok : ExitStatus.no,
    lines: (display) => proseLines(change.explanation, display, change.asWanted ? 'green' : 'red'),
  };
}

/** `meerkat locks`. */
export async function locksReport(
  client: AdminClient,
  path: string | undefined,
  { waiting, limit }: LocksOptions,
): Promise<Report> {
  const list = await client.get('/locks', LockList, { path, waiting, limit });
  return {
    json: list,
    exitStatus: searchStatus(list.locks.length, { path, waiting }),
    lines: (display) => lockLines(list, display, path),
  };
}

/** `meerkat sessions` without an id. */
export async function sessionsReport(
  client: AdminClient,
  { ended, address, user, path, sort, limit }: Omit<SessionsOptions, keyof AdminOptions>,
): Promise<Report> {
  const filters = { address, user, path };
  const report = (json: { total: number }, lines: Report['lines']): Report => {
    const exitStatus = searchStatus(json.total, filters);
    if (exitStatus === ExitStatus.ok) return { json, exitStatus, lines };
    return { json, exitStatus, lines: (display) => lines(display).with(0, 'No session matches.') };
  };
  if (ended) {
    const list = await client.get('/sessions', EndedSessionList, { ...filters, ended, limit });
    return report(list, (display) => endedSessionLines(list, display));
  }
  const list = await client.get('/sessions', SessionList, {
    ...filters,
    sort: sort && sessionOrderOf(sort),
    limit,
  });
  return report(list, (display) => sessionLines(list, display));
}

/** `meerkat sessions --by`. */
export async function costsReport(
  client: AdminClient,
  { by, sort, limit }: SessionsOptions,
): Promise<Report> {
  const list = await client.get('/costs', CostList, { by, sort: costOrderOf(sort), limit });
  const isEmpty = by !== undefined && list[by].length === 0 && !list.largest?.length;
  return {
    json: list,
    exitStatus: ExitStatus.ok,
    lines: (display) =>
      joinBlocks(isEmpty ? [`No ${by} has costs.`] : [], costLines(list, display)),
  };
}

/** `meerkat rules`: the table, after the change if there is one. */
export async function rulesReport(client: AdminClient, change: RuleChange | null): Promise<Report> {
  const list = await (change === null
    ? client.get('/rules', RuleList)
    : client.post(change.path, RuleList, change.body));
  const { rules, problem, nowMs, connections } = list;
  const warnings = [
    ...(problem === null ? [] : [`A part of the stored rules is ignored: ${problem}.`]),
    ...(rules.length === 0 ? [] : list.notEnforcedBy.map((member) => laxMemberText(member, 'en'))),
  ];
  const columns: Column<RuleList['rules'][number]>[] = [
    { title: 'CLIENT', cell: (rule) => rule.client },
    { title: 'RULE', cell: ({ kind }) => kind },
    { title: 'EFFECT', cell: (rule) => ruleText(rule, nowMs, 'en') },
  ];
  const summary = rules.length === 0 ? 'There are no rules.' : 'All members enforce these rules.';
  const advice = rules.some(({ client }) => /^(digest|sasl):/.test(client)) ? signInAdvice : null;
  return {
    json: list,
    exitStatus: warnings.length === 0 ? ExitStatus.ok : ExitStatus.warning,
    lines: (display) =>
      joinBlocks(
        tableLines(columns, rules, display),
        warnings.length === 0
          ? [summary]
          : warnings.flatMap((text) => proseLines(text, display, 'yellow')),
        connections === undefined
          ? []
          : proseLines(metText(connections), display, connections === 0 ? 'yellow' : 'green'),
        advice === null ? [] : proseLines(advice, display, 'dim'),
      ),
  };
}

function metText(connections: number): string {
  if (connections === 0) {
    return 'The new rule meets no connection. If its client is connected, copy the name from meerkat top.';
  }
  return `The new rule meets ${connections} ${connections === 1 ? 'connection' : 'connections'}.`;
}

const signInAdvice =
  'A rule for a digest or SASL user holds only after it has signed in. Unless ACLs make it sign in, name its address or its certificate.';

/** `meerkat sessions <id>`. */
export async function sessionReport(
  client: AdminClient,
  id: string,
  { close }: Pick<SessionsOptions, 'close'>,
): Promise<Report> {
  if (close) await client.delete(`/sessions/${id}`);
  const session = await client.get(`/sessions/${id}`, AnySession);
  return {
    json: session,
    exitStatus: ExitStatus.ok,
    lines: (display) => sessionDetailLines(session, Date.now(), display),
  };
}

/** Like grep: a search without a match is "no". An empty list without a filter is a success. */
function searchStatus(matches: number, filters: object): number {
  const isSearch = Object.values(filters).some((value) => value !== undefined);
  return isSearch && matches === 0 ? ExitStatus.no : ExitStatus.ok;
}

/** The escapes of `printable` are valid in JSON strings. */
function jsonLines(value: unknown): string[] {
  return JSON.stringify(value, null, 2).split('\n').map(printable);
}
