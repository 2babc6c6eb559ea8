import { apiLimits, type Revision as Listed, RevisionsPage } from '@meerkat/api';
import { decodeData } from '@meerkat/api/transfer';
import { type Change, type ChangeFilter, isGap, type Point, type Value } from '@meerkat/archive';
import { parsePerms } from '@meerkat/client';
import { asZxid, formatZxid, OpCode, parseChangeId } from '@meerkat/protocol';
import { type AdminClient, AdminError, type Query } from '../../admin/admin-client.ts';
import { noAnswer } from '../../admin/members.ts';
import { completeCommands } from '../../base/command-line.ts';
import { cliLimits } from '../../base/limits.ts';
import { printNote } from '../../base/run-operation.ts';
import { stampJson } from '../../base/time-text.ts';
import { type PastMembers, zxidOf } from '../past-client.ts';
import type { DescribedChange, ExplainedGap } from './change-lines.ts';
import { dataDiff } from './data-diff.ts';

/** The changes to ask for. */
export interface AskedFilter extends ChangeFilter {
  readonly fold?: boolean;
  readonly limit?: number | undefined;
  /** Later changes than this many are not needed. */
  readonly oldest?: number | undefined;
  readonly full?: boolean;
}

/** Changes, and the gaps between them. */
export type Changes = AsyncIterable<DescribedChange | ExplainedGap>;

/**
 * Returns the changes that the admin servers list, newest first. Where the log of one member
 * begins, another one continues. The first page is read at once, so a refusal precedes any output.
 */
export async function askHistory(
  members: PastMembers,
  path: string,
  options: AskedFilter,
): Promise<Changes> {
  const { recursive, fold, session, only, limit = Infinity, oldest, from, to } = options;
  const filter = { path, recursive, fold, session, only: only?.join(), from: bound(from) };
  const query = { ...filter, oldest, limit: Math.min(limit, apiLimits.changesPageMax) };
  const first = await pageOf(members.client, { ...query, to: bound(to) });
  return changesFrom(first, members, query, options.full);
}

/** Returns the changes of the data that the admin servers list, oldest first. */
export async function askDiff(
  members: PastMembers,
  path: string,
  options: AskedFilter,
): Promise<(DescribedChange | ExplainedGap)[]> {
  const only = ['create', 'set', 'delete'] as const;
  const filter = { ...options, only, limit: undefined, oldest: options.limit };
  const changes: (DescribedChange | ExplainedGap)[] = [];
  let bytes = 0;
  for await (const each of await askHistory(members, path, filter)) {
    changes.push(each);
    if (!isGap(each)) bytes += changeBytes + 2 * (dataOf(each.change)?.length ?? 0);
    if (bytes <= cliLimits.askedChangesBytesMax) continue;
    const hint = 'Choose a shorter time with --since, or pass --source with a zoo.cfg or a store.';
    throw new AdminError({ code: 'TOOLARGE', message: `${path} has too many changes.`, hint });
  }
  // The API has no data of a deleted znode. Unless other sessions are left out, it was seen before.
  const values = new Map<string, Value | undefined>();
  return changes.reverse().map((each) => {
    if (isGap(each) || options.session !== undefined) return each;
    const before = values.get(each.change.path);
    values.set(each.change.path, dataOf(each.change));
    if (each.change.type !== 'delete') return each;
    return { ...each, before, diff: dataDiff({ ...each, before }, options.full) };
  });
}

/** Returns a point as a parameter of the API; undefined for `latest`. */
export function bound(point: Point | undefined): string | undefined {
  if (point?.kind === 'zxid') return formatZxid(point.zxid);
  return point?.kind === 'time' ? new Date(point.timeMs).toJSON() : undefined;
}

/** Prints the note for an answer that crosses an unverified election. */
export function noteUnverified({ unverifiedElection }: { unverifiedElection?: string }): void {
  if (unverifiedElection !== undefined)
    printNote(`No digest shows whether transactions are missing before ${unverifiedElection}.`);
}

/** Estimated memory of the objects of a change. */
const changeBytes = 1000;

type Page = RevisionsPage & { readonly client: AdminClient };

async function pageOf(client: AdminClient, query: Query): Promise<Page> {
  return { ...(await client.get('/revisions', RevisionsPage, query)), client };
}

async function* changesFrom(first: Page, members: PastMembers, query: Query, isFull?: boolean) {
  for (let page = first; ;) {
    noteUnverified(page);
    for (const revision of page.revisions) yield described(revision, isFull);
    if (page.next !== null) {
      page = await pageOf(page.client, { ...query, to: page.next, listed: page.listed });
      continue;
    }
    if (page.missingBefore === null) return;
    const beforeZxid = Number(page.missingBefore);
    const earlier = await earlierPage(members, page.client, query, beforeZxid);
    if (earlier === undefined) {
      const others = members.hasUnnamed ? ' Other members may have them: add them to --url.' : '';
      const text = `${page.client.url} shows no transactions before ${page.missingBefore}.${others} ${completeCommands(page.hint ?? '')}`;
      yield { afterZxid: 0, beforeZxid, text };
      return;
    }
    page = earlier;
  }
}

/** Returns the page of another member whose log reaches back beyond a zxid. */
async function earlierPage(
  members: PastMembers,
  asked: AdminClient,
  query: Query,
  beforeZxid: number,
): Promise<Page | undefined> {
  const to = formatZxid(asZxid(beforeZxid - 1));
  for (const client of [members.client, ...(await members.others())]) {
    if (client.url === asked.url) continue;
    const page = await pageOf(client, { ...query, to }).catch(noAnswer);
    if (page !== null && Number(page.missingBefore) < beforeZxid) return page;
  }
  return undefined;
}

function dataOf(change: Change): Value | undefined {
  return 'data' in change ? change.data : undefined;
}

function described(listed: Listed, isFull: boolean | undefined): DescribedChange {
  const { session, address, users, folded } = listed;
  const stamp = { zxid: zxidOf(listed.zxid), timeMs: listed.time };
  const type = listed.sessionEnded ? OpCode.closeSession : OpCode.multi;
  const tag = listed.tag && { ...listed.tag, firstZxid: zxidOf(listed.tag.from) };
  const revision = {
    transaction: { ...stamp, session, type, cxid: 0, ...(tag && { tag }) },
    change: changeOf(listed),
    before: listed.before && decodeData(listed.before),
  };
  const author = address === null && users.length === 0 ? null : { address, ids: users };
  return {
    ...revision,
    ...(folded && {
      effects: folded.effects,
      first: { zxid: zxidOf(folded.from), timeMs: folded.time },
      sessions: [...(parseChangeId(folded.change)?.sessions ?? [session])],
      tag,
    }),
    authorship: { ...stampJson(stamp), session, author, leader: null },
    diff: dataDiff(revision, isFull),
  };
}

/** The API leaves out the fields of a change that no command prints. */
function changeOf({ type, path, version, kind, acl, after }: Listed): Change {
  const data: Value | undefined = after && decodeData(after);
  const entries = acl?.map(({ permissions, ...id }) => ({ id, perms: parsePerms(permissions) }));
  return {
    type,
    path,
    version,
    ...(kind && { kind }),
    ...(entries && { acl: entries }),
    ...(data !== undefined && { data }),
  } as Change;
}
