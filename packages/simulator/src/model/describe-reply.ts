import { assert, formatLong, OpCode, readStat, type Stat } from '@meerkat/protocol';
import type { Reply } from '@meerkat/world';
import { labelOf, type ModelRead } from './model-reads.ts';
import type { ModelWrite } from './model-tree.ts';
import {
  type MultiResult,
  readAcls,
  readMultiResults,
  readResultBody,
  readStrings,
  readText,
} from './operations.ts';

/** The body of a reply in plain values. */
export function describeReply(request: ModelRead | ModelWrite, reply: Reply): unknown {
  const { body } = reply;
  switch (request.kind) {
    case 'create': {
      const path = body.readString();
      return request.type === OpCode.create
        ? { path }
        : { path, stat: describeStat(readStat(body)) };
    }
    case 'setData':
    case 'setAcl':
    case 'exists':
      return { stat: describeStat(readStat(body)) };
    case 'getData':
    case 'reconfig':
      return { data: readText(body), stat: describeStat(readStat(body)) };
    case 'getChildren':
      return { children: readStrings(body) };
    case 'getChildren2':
      return { children: readStrings(body), stat: describeStat(readStat(body)) };
    case 'getAcl':
      return { acl: readAcls(body), stat: describeStat(readStat(body)) };
    case 'getAllChildrenNumber':
      return { count: body.readInt() };
    case 'getEphemerals':
      return { paths: readStrings(body) };
    case 'sync':
    case 'createIfNotExists':
      return { path: body.readString() };
    case 'addWatch':
      return { code: body.readInt() };
    case 'multi':
    case 'multiRead':
      return { results: readMultiResults(reply).map(describeResult) };
    case 'list':
    case 'listRecursive':
      return describeResult(readResultBody(body, labelOf(request)));
    default:
      assert(body.remaining === 0, 'the reply has no body', body.remaining);
      return {};
  }
}

function describeResult({ stat, stats, ...rest }: Partial<MultiResult>): unknown {
  return {
    ...(stat !== undefined && { stat: describeStat(stat) }),
    ...(stats !== undefined && { stats: stats.map(describeStat) }),
    ...rest,
  };
}

/** Returns a Stat in the form of the model. */
export function describeStat(stat: Stat): Record<string, unknown> {
  return {
    czxid: stat.czxid,
    mzxid: stat.mzxid,
    ctime: stat.ctime,
    mtime: stat.mtime,
    version: stat.version,
    cversion: stat.cversion,
    aversion: stat.aversion,
    owner: sessionName(stat.ephemeralOwnerHi, stat.ephemeralOwnerLo),
    dataLength: stat.dataLength,
    numChildren: stat.numChildren,
    pzxid: stat.pzxid,
  };
}

/** How the model names a session; '' for none. */
export function sessionName(hi: number, lo: number): string {
  return hi === 0 && lo === 0 ? '' : formatLong(hi, lo);
}
