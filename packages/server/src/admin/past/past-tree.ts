import {
  type FormerChildrenPage,
  type FormerZnode,
  isSet,
  type PastZnodeQuery,
} from '@meerkat/api';
import { encodeData } from '@meerkat/api/transfer';
import { maskedEntry } from '@meerkat/engine';
import { asZxid, formatPerms, formatZxid, joinPaths } from '@meerkat/protocol';
import { isSuperuser } from '../access/visitor-access.ts';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import { Sequence } from '../base/sequence.ts';
import type { Visitor } from '../base/visitor.ts';
import type { ChangeFilter } from '../changes/change-filter.ts';
import { pageOf } from '../znodes/children-page.ts';
import { found, unreadable } from '../znodes/znode-errors.ts';
import { type CommittedPoint, unverifiedField } from './committed-point.ts';
import { type PastReads, pastSubtree } from './past-subtree.ts';
import type { PastThread } from './past-thread.ts';
import type { PastLevel } from './past-worker.ts';

/** Reads znodes as they were. An admitted visitor needs the same rights as for their changes. */
export class PastTree {
  readonly #past: PastThread;
  readonly #filter: ChangeFilter;
  /** The last used one comes last. */
  readonly #kept = new Map<string, { level: PastLevel | null; bytes: number }>();
  /** One at a time, so that simultaneous requests for a znode read the files once. */
  readonly #loads = new Sequence();
  #keptBytes = 0;

  constructor(past: PastThread, filter: ChangeFilter) {
    this.#past = past;
    this.#filter = filter;
  }

  /** @throws ApiError NONODE or NOAUTH */
  async znode(visitor: Visitor, path: string, point: CommittedPoint): Promise<FormerZnode> {
    const level = await this.#readable(visitor, path, point);
    const { data, kind, ttlMs, acl } = level.znode;
    return {
      path,
      ...encodeData(data),
      stat: statOf(level),
      kind,
      ...(ttlMs !== null && { ttlMs }),
      acl: acl
        .map(maskedEntry)
        .map(({ id, perms }) => ({ ...id, permissions: formatPerms(perms) })),
      zxid: formatZxid(point.zxid),
      ...unverifiedField(point, level),
    };
  }

  /** @throws ApiError NONODE or NOAUTH */
  async children(
    visitor: Visitor,
    path: string,
    point: CommittedPoint,
    query: PastZnodeQuery,
  ): Promise<FormerChildrenPage> {
    const { head, zxid } = point;
    const level = await this.#readable(visitor, path, point);
    const names = level.names.split('/').slice(0, -1);
    const zxids = { pzxid: formatZxid(level.znode.pzxid), zxid: formatZxid(zxid) };
    const page = { ...pageOf(path, names, query), ...zxids, ...unverifiedField(point, level) };
    if (!isSet(query.stat)) return page;
    const first = names.indexOf(page.children[0] ?? '');
    const znodes = page.children.map((name) => [joinPaths(path, `/${name}`), zxid] as const);
    const stats = (await this.#filter.ofZnodes(visitor, head, znodes, path)).map(
      (visibility, at) => {
        const isEphemeral = level.ephemerals[first + at] === 1;
        const hasHadChildren = level.parents[first + at] === 1;
        return visibility === 'data' ? { isEphemeral, hasHadChildren } : null;
      },
    );
    return { ...page, stats };
  }

  /**
   * Returns the reads of the subtree at `root`, with the rights of a visitor.
   *
   * @throws ApiError NONODE, NOAUTH or TOOLARGE; TOOOLD if the files do not prove the state
   */
  async subtree(visitor: Visitor, root: string, point: CommittedPoint): Promise<PastReads> {
    const { head, zxid } = point;
    await this.#readable(visitor, root, point);
    const subtree = await this.#past.ask('pastSubtree', root, zxid);
    const { unverifiedElection } = unverifiedField(point, subtree);
    if (unverifiedElection !== undefined) {
      const message = `Cannot export that state: no digest shows whether transactions are missing before the election at ${unverifiedElection}.`;
      throw new ApiError('TOOOLD', message, 'Ask another member.');
    }
    return pastSubtree(subtree.znodes, asZxid(zxid), {
      seesHashes: isSuperuser(visitor),
      visibilitiesOf: (paths) =>
        this.#filter.ofZnodes(
          visitor,
          head,
          paths.map((path) => [path, zxid]),
          root,
        ),
    });
  }

  async #readable(visitor: Visitor, path: string, point: CommittedPoint): Promise<PastLevel> {
    const [visibility] = await this.#filter.ofZnodes(
      visitor,
      point.head,
      [[path, point.zxid]],
      path,
    );
    if (visibility === 'nothing') throw unreadable(path);
    const level = found(path, (await this.#loads.run(() => this.#load(path, point))) ?? 'missing');
    if (visibility !== 'data') throw unreadable(path);
    return level;
  }

  async #load(path: string, { head, zxid }: CommittedPoint): Promise<PastLevel | null> {
    const keyOf = (each: string) => `${head.generation} ${zxid} ${each}`;
    const kept = this.#kept.get(keyOf(path));
    const [level = null, ...below] = kept
      ? [kept.level]
      : await this.#past.ask('pastLevels', path, zxid);
    for (const each of below) if (each) this.#keep(keyOf(each.znode.path), each);
    this.#keep(keyOf(path), level);
    return level;
  }

  #keep(key: string, level: PastLevel | null): void {
    const bytes = key.length + estimatedBytes(level);
    if (!this.#kept.delete(key)) this.#keptBytes += bytes;
    for (const [oldKey, old] of this.#kept) {
      if (this.#keptBytes <= adminLimits.keptLevelsBytesMax) break;
      this.#kept.delete(oldKey);
      this.#keptBytes -= old.bytes;
    }
    this.#kept.set(key, { level, bytes });
  }
}

function statOf({ znode, parents: { length: numChildren } }: PastLevel): FormerZnode['stat'] {
  const { ctime, mtime, version, aversion } = znode;
  return {
    czxid: formatZxid(znode.czxid),
    mzxid: formatZxid(znode.mzxid),
    pzxid: formatZxid(znode.pzxid),
    ctime,
    mtime,
    version,
    cversion: (2 * znode.createCounter - numChildren) | 0,
    aversion,
    ephemeralOwner: znode.owner,
    dataLength: znode.data?.length ?? 0,
    numChildren,
  };
}

function estimatedBytes(level: PastLevel | null): number {
  if (level === null) return objectBytes;
  const { names, znode } = level;
  const aclBytes = znode.acl.reduce((sum, { id }) => sum + objectBytes + id.id.length, 0);
  return objectBytes + 2 * names.length + (znode.data?.length ?? 0) + aclBytes;
}

const objectBytes = 512;
