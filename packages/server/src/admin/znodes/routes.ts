import {
  ChildrenPage,
  ExportQuery,
  isSet,
  JobHeaders,
  Znode,
  ZnodeAcl,
  ZnodeParams,
  ZnodeQuery,
} from '@meerkat/api';
import { encodeData } from '@meerkat/api/transfer';
import { formatZxid, joinPaths } from '@meerkat/protocol';
import { exportTree, noCounts } from '@meerkat/subtree';
import type { FastifyReply } from 'fastify';
import { Type } from 'typebox';
import type { Visitor } from '../base/visitor.ts';
import type { Admin } from '../channel/admin.ts';
import type { Api } from '../http/api.ts';
import type { Jobs } from '../http/jobs.ts';
import { responseEnd } from '../http/response-end.ts';
import { pageOf } from './children-page.ts';
import { exportBody } from './export-body.ts';
import { statOf } from './stats.ts';
import type { TreeReader } from './tree-reader.ts';
import { found, validPath } from './znode-errors.ts';

/** Adds `GET /znodes/{path}` and `/export`. */
export function readRoutes(api: Api, { main }: Admin, reader: TreeReader, jobs: Jobs): void {
  api.get('/znodes/*', { schema: znodeSchema }, async (request, reply) => {
    const { visitor, query } = request;
    const path = validPath(`/${request.params['*']}`);
    if (isSet(query.children)) return childrenPage(reader, visitor, path, query);
    if (isSet(query.acl)) {
      const { acl, stat } = found(path, await main.ask('acl', visitor, path));
      return { acl, stat: statOf(stat) };
    }
    const { data, stat: encoded, ...facts } = found(path, await main.ask('znode', visitor, path));
    const stat = statOf(encoded);
    reply.header('ETag', `"${stat.version}"`);
    if (request.headers.accept?.startsWith(bytesType) !== true) {
      return { path, ...encodeData(data), stat, ...facts };
    }
    await download(reply, bytesType, 'znode.bin', Buffer.from(data ?? []));
    return reply;
  });
  api.get('/export', { schema: exportSchema, exposeHeadRoute: false }, (request, reply) => {
    const path = validPath(request.query.path);
    return reader.walk(request.visitor, reply.raw, async (tree) => {
      const total = found(path, await main.ask('subtreeSize', request.visitor, path)).znodes;
      const job = {
        counts: noCounts(),
        skipsUnreadable: isSet(request.query.skipUnreadable),
        total,
      };
      await jobs.run(request, async (observer) => {
        const lines = await exportBody(exportTree({ ...tree, observer }, path, job));
        return download(reply, linesType, 'znodes.jsonl', lines);
      });
    });
  });
}

/** The content type of the data of a znode. */
export const bytesType = 'application/octet-stream';

/** The content type of an export. */
export const linesType = 'application/x-ndjson';

const znodeSchema = {
  summary: 'The data of a znode, its children, or its ACL',
  description: `With "Accept: ${bytesType}", the answer is the data. The ETag is the version.`,
  params: ZnodeParams,
  querystring: ZnodeQuery,
  produces: [bytesType],
  response: { 200: Type.Union([Znode, ChildrenPage, ZnodeAcl]) },
};

const exportSchema = {
  summary: 'A subtree as JSON lines',
  querystring: ExportQuery,
  headers: JobHeaders,
  produces: [linesType],
};

async function childrenPage(
  reader: TreeReader,
  visitor: Visitor,
  path: string,
  query: ZnodeQuery,
): Promise<ChildrenPage> {
  const { names, pzxid, zxid } = found(path, await reader.lists.get(visitor, path));
  const page = { ...pageOf(path, names, query), pzxid: formatZxid(pzxid), zxid: formatZxid(zxid) };
  if (!isSet(query.stat)) return page;
  const paths = page.children.map((name) => joinPaths(path, `/${name}`));
  const stats = await reader.stats(visitor, paths);
  return { ...page, stats: stats.map((stat) => (typeof stat === 'string' ? null : stat)) };
}

/** Sends data of clients so that no browser displays it. Resolves at the end of the response. */
export function download(
  reply: FastifyReply,
  type: string,
  name: string,
  body: unknown,
): Promise<void> {
  reply.type(type).header('Content-Disposition', `attachment; filename="${name}"`).send(body);
  return responseEnd(reply.raw);
}
