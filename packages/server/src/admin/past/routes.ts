import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import {
  FormerChildrenPage,
  FormerZnode,
  isSet,
  PastExportQuery,
  PastPoint,
  PastPointQuery,
  PastRange,
  PastZnodeQuery,
  ZnodeParams,
} from '@meerkat/api';
import { listSnapshots, versionDirectory } from '@meerkat/engine';
import { formatZxid } from '@meerkat/protocol';
import { exportTree, noCounts } from '@meerkat/subtree';
import { Type } from 'typebox';
import { adminLimits } from '../base/limits.ts';
import { Slots } from '../base/slots.ts';
import type { Visitor } from '../base/visitor.ts';
import { ChangeFilter } from '../changes/change-filter.ts';
import type { CommittedLog } from '../changes/committed-log.ts';
import type { Admin } from '../channel/admin.ts';
import type { Api } from '../http/api.ts';
import { exportBody } from '../znodes/export-body.ts';
import { download, linesType } from '../znodes/routes.ts';
import type { TreeReader } from '../znodes/tree-reader.ts';
import { validPath } from '../znodes/znode-errors.ts';
import { committedPoint, pointOf, unverifiedField } from './committed-point.ts';
import type { PastThread } from './past-thread.ts';
import { PastTree } from './past-tree.ts';

/** Adds `/past`, `/past/point`, `/past/znodes/{path}` and `/past/export`. */
export function pastRoutes(
  api: Api,
  { main, settings }: Admin,
  log: CommittedLog,
  past: PastThread,
  reader: TreeReader,
): void {
  const tree = new PastTree(past, new ChangeFilter(main));
  const reads = new Slots(adminLimits.logSearchesMax, 'reads of past states');
  const admitted = async <Result>(visitor: Visitor, read: () => Promise<Result>) => {
    // Throws unless the visitor is admitted. Each znode has its own check, so `/` needs no READ.
    await main.ask('mayReadPath', visitor, '/');
    return reads.run(read);
  };
  api.get('/past', { schema: schemas.range }, ({ visitor }) =>
    admitted(visitor, async () => ({ since: await oldestSnapshotMs(settings.dataDir) })),
  );
  api.get('/past/point', { schema: schemas.point }, ({ visitor, query }) =>
    admitted(visitor, async () => {
      const point = await committedPoint(past, log, pointOf('at', query.at));
      const time = (await log.find(point.head, point.zxid))?.timeMs ?? null;
      return { zxid: formatZxid(point.zxid), time, ...unverifiedField(point) };
    }),
  );
  api.get('/past/znodes/*', { schema: schemas.znode }, ({ visitor, query, params }) =>
    admitted(visitor, async () => {
      const path = validPath(`/${params['*']}`);
      const point = await committedPoint(past, log, pointOf('at', query.at));
      if (isSet(query.children)) return tree.children(visitor, path, point, query);
      return tree.znode(visitor, path, point);
    }),
  );
  api.get('/past/export', { schema: schemas.export, exposeHeadRoute: false }, (request, reply) => {
    const { visitor, query } = request;
    const path = validPath(query.path);
    // The present tree tells whom the rules let read, so that an import adds no reader.
    return reader.walk(visitor, reply.raw, async (present) => {
      const reads = await admitted(visitor, async () =>
        tree.subtree(visitor, path, await committedPoint(past, log, pointOf('at', query.at))),
      );
      const job = { counts: noCounts(), skipsUnreadable: isSet(query.skipUnreadable) };
      const lines = await exportBody(exportTree({ ...present, ...reads }, path, job));
      return download(reply, linesType, 'znodes.jsonl', lines);
    });
  });
}

async function oldestSnapshotMs(dataDir: string): Promise<number | null> {
  const directory = join(dataDir, versionDirectory);
  const names = await readdir(directory);
  for (const { path } of listSnapshots({ list: () => names }, directory)) {
    // A purge may be running.
    const stats = await stat(path).catch(() => null);
    if (stats !== null) return Math.ceil(stats.mtimeMs);
  }
  return null;
}

const schemas = {
  range: { summary: 'How far the past states reach back', response: { 200: PastRange } },
  point: {
    summary: 'The last transaction at a zxid or time',
    querystring: PastPointQuery,
    response: { 200: PastPoint },
  },
  export: {
    summary: 'A subtree as JSON lines, as it was at a zxid or time',
    querystring: PastExportQuery,
    produces: [linesType],
  },
  znode: {
    summary: 'A znode or its children, as they were at a zxid or time',
    params: ZnodeParams,
    querystring: PastZnodeQuery,
    response: { 200: Type.Union([FormerZnode, FormerChildrenPage]) },
  },
};
