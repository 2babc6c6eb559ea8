import { apiLimits, type Revision as Listed, RevisionsPage } from '@meerkat/api';
import { decodeData } from '@meerkat/api/transfer';
import type { Change, ChangeFilter, Point, Value } from '@meerkat/archive';
import { parsePerms } from '@meerkat/client';
import { asZxid, formatZxid, OpCode } from '@meerkat/protocol';
import { printNote } from '../base/run-operation.ts';
import { stampJson } from '../base/time-text.ts';
import type { AdminClient } from '../status/admin-client.ts';
import type { DescribedChange, ExplainedGap } from './change-lines.ts';
import { dataDiff } from './data-diff.ts';

/** Yields the changes that an admin server lists, newest first. */
export async function* askHistory(
  client: AdminClient,
  path: string,
  options: ChangeFilter & {
    readonly fold: boolean;
    readonly limit?: number;
    readonly full?: boolean;
  },
): AsyncGenerator<DescribedChange | ExplainedGap> {
  const { recursive, fold, session, only, limit } = options;
  const filter = { path, recursive, fold, session, only: only?.join(), from: bound(options.from) };
  let to = bound(options.to);
  do {
    const query = { ...filter, to, limit: Math.min(limit ?? Infinity, apiLimits.changesPageMax) };
    const page = await client.get('/revisions', RevisionsPage, query);
    if (page.unverifiedElection !== undefined) {
      printNote(
        `No digest shows whether transactions are missing before ${page.unverifiedElection}.`,
      );
    }
    for (const revision of page.revisions) yield described(revision, options.full);
    if (page.missingBefore !== null) {
      const text = `${client.url} shows no transactions before ${page.missingBefore}. ${page.hint}`;
      yield { afterZxid: 0, beforeZxid: Number(page.missingBefore), text };
    }
    to = page.next ?? undefined;
  } while (to !== undefined);
}

function bound(point: Point | undefined): string | undefined {
  if (point?.kind === 'zxid') return formatZxid(point.zxid);
  return point?.kind === 'time' ? new Date(point.timeMs).toJSON() : undefined;
}

function described(listed: Listed, isFull: boolean | undefined): DescribedChange {
  const { session, address, users, folded } = listed;
  const stamp = { zxid: asZxid(Number(listed.zxid)), timeMs: listed.time };
  const type = listed.sessionEnded ? OpCode.closeSession : OpCode.multi;
  const revision = {
    transaction: { ...stamp, session, type, cxid: 0 },
    change: changeOf(listed),
    before: listed.before && decodeData(listed.before),
  };
  const author = address === null && users.length === 0 ? null : { address, ids: users };
  return {
    ...revision,
    ...(folded && {
      descendants: folded.descendants,
      first: { zxid: asZxid(Number(folded.from)), timeMs: folded.time },
      parent: folded.withRoot ? null : folded.path,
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
