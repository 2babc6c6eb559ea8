import {
  AnySession,
  CostList,
  EndedSessionList,
  LockList,
  RuleList,
  SessionList,
  SignInState,
} from '@meerkat/api';
import { clusterLevel, laxMemberText, ruleText } from '@meerkat/api/text';
import { commandLine } from '../base/command-line.ts';
import { joinBlocks, proseLines } from '../base/terminal/prose.ts';
import { type Column, type Display, tableLines } from '../base/terminal/table.ts';
import { type AdminClient, AdminError, type AdminTarget } from './admin-client.ts';
import { costLines } from './cost-lines.ts';
import { lockLines } from './lock-lines.ts';
import { Members } from './members.ts';
import { metSessionLines, sessionsMetBy } from './met-sessions.ts';
import {
  type AdminOptions,
  costOrderOf,
  ExitStatus,
  type LocksOptions,
  type RuleChange,
  type SessionsOptions,
  sessionOrderOf,
} from './options.ts';
import type { Report } from './print-report.ts';
import { endedSessionLines, sessionDetailLines, sessionLines } from './session-lines.ts';
import { statusLines, withWaitOf } from './status-lines.ts';

/** `meerkat status`. */
export async function statusReport(target: AdminTarget): Promise<Report> {
  const { first, chosen } = await Members.ask(target, { fresh: true });
  // Only a member itself knows why it waits, so its view stays unless it lacks the leader.
  const { cluster } = first.cluster.leaderId === null ? chosen : first;
  return {
    json: cluster,
    exitStatus: ExitStatus[clusterLevel(cluster)],
    lines: (display) => statusLines(withWaitOf(first.cluster, cluster), display),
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
  const { isChange, ...list } = await (change === null
    ? client.get('/rules', RuleList)
    : client.post(change.path, RuleList, change.body));
  const { rules, problem, nowMs, connections } = list;
  const met = change?.body.dryRun && connections ? await sessionsMetBy(client, change.body) : [];
  const warnings = [
    ...(problem === null ? [] : [`A part of the stored rules is ignored: ${problem}.`]),
    ...(rules.length === 0 ? [] : list.notEnforcedBy.map((member) => laxMemberText(member, 'en'))),
  ];
  const columns: Column<RuleList['rules'][number]>[] = [
    { title: 'CLIENT', cell: (rule) => rule.client },
    { title: 'RULE', cell: ({ kind }) => kind },
    { title: 'EFFECT', cell: (rule) => ruleText(rule, nowMs, 'en') },
  ];
  const [are, enforce] = change?.body.dryRun ? ['would be', 'would enforce'] : ['are', 'enforce'];
  const summary =
    rules.length === 0 ? `There ${are} no rules.` : `All members ${enforce} these rules.`;
  const advice = rules.some(({ client }) => /^(digest|sasl):/.test(client)) ? signInAdvice : null;
  return {
    json: list,
    exitStatus: warnings.length === 0 ? ExitStatus.ok : ExitStatus.warning,
    ...(change !== null && { hasChange: isChange === true }),
    lines: (display) =>
      joinBlocks(
        tableLines(columns, rules, display),
        warnings.length === 0
          ? [summary]
          : warnings.flatMap((text) => proseLines(text, display, 'yellow')),
        connections === undefined
          ? []
          : proseLines(metText(connections), display, connections === 0 ? 'yellow' : 'green'),
        metSessionLines(met, display),
        advice === null ? [] : proseLines(advice, display, 'dim'),
      ),
  };
}

function metText(connections: number): string {
  if (connections === 0) {
    return `The new rule meets no connection. If its client is connected, copy the name from \`${commandLine(['top'])}\`.`;
  }
  return `The new rule meets ${connections} ${connections === 1 ? 'connection' : 'connections'}.`;
}

const signInAdvice =
  'A rule for a digest or SASL user holds only after it has signed in. Unless ACLs make it sign in, name its address or its certificate.';

/** `meerkat sessions <id>`. */
export async function sessionReport(client: AdminClient, id: string): Promise<Report> {
  const session = await client.get(`/sessions/${id}`, AnySession);
  return {
    json: session,
    exitStatus: ExitStatus.ok,
    lines: (display) => sessionDetailLines(session, Date.now(), display),
  };
}

/** `meerkat sessions close`. */
export async function closeReport(
  client: AdminClient,
  id: string,
  { dryRun }: AdminOptions,
): Promise<Report> {
  const session = await client.get(`/sessions/${id}`, AnySession);
  const isOpen = session.state !== 'ended';
  if (isOpen && !dryRun) {
    await client.delete(`/sessions/${id}`);
    return { ...(await sessionReport(client, id)), hasChange: true };
  }
  if (isOpen && !(await client.get('/sign-in', SignInState)).proved) {
    const message = `Cannot close session ${id}: no ACL names you.`;
    throw new AdminError({ code: 'NOAUTH', message, hint: 'Sign in as a superuser.' });
  }
  const would = isOpen ? [`Would close session ${id}, and delete its ephemerals.`] : [];
  const lines = (display: Display): string[] =>
    joinBlocks(sessionDetailLines(session, Date.now(), display), would);
  return { json: session, exitStatus: ExitStatus.ok, hasChange: isOpen, lines };
}

/** Like grep: a search without a match is "no". An empty list without a filter is a success. */
function searchStatus(matches: number, filters: object): number {
  const isSearch = Object.values(filters).some((value) => value !== undefined);
  return isSearch && matches === 0 ? ExitStatus.no : ExitStatus.ok;
}
