import {
  AclBody,
  Conditions,
  MultiBody,
  MultiResults,
  noOtherFields,
  Written,
  ZnodeBody,
  ZnodeParams,
} from '@meerkat/api';
import type { FastifyRequest } from 'fastify';
import { Type } from 'typebox';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import type { Admin } from '../channel/admin.ts';
import type { Api } from '../http/api.ts';
import { requireWriter } from '../identity/require-writer.ts';
import { badContentType } from '../listener/request-rules.ts';
import { bytesType } from '../znodes/routes.ts';
import { statOf } from '../znodes/stats.ts';
import { validPath } from '../znodes/znode-errors.ts';
import { conditionBytes, createExpected, expectationOf, setExpected } from './expected-znode.ts';
import { replaceAcl } from './replace-acl.ts';
import {
  createOptionsOf,
  dataOf,
  expectedVersion,
  operationOf,
  refuseCreateOptions,
} from './write-arguments.ts';
import type { WriteSessions } from './write-sessions.ts';

/** Adds `PUT /znodes/{path}`, `PUT /acls/{path}` and `/multi`. */
export function writeRoutes(api: Api, admin: Admin, sessions: WriteSessions): void {
  const requestBytesMax = admin.settings.frameBytesMax;
  const parts: WriteParts = {
    sessions,
    onRequest: (request) => requireWriter(admin, request),
    requestBytesMax,
    jsonBytesMax: 2 * requestBytesMax + adminLimits.bodyBytesMax,
  };
  putRoute(api, parts);
  aclRoute(api, admin, parts);
  multiRoute(api, parts);
}

interface WriteParts {
  readonly sessions: WriteSessions;
  /** Refuses a visitor before its body is read. */
  readonly onRequest: (request: FastifyRequest) => Promise<void>;
  readonly requestBytesMax: number;
  /** Room for the largest request in JSON, where escapes can double the data. */
  readonly jsonBytesMax: number;
}

/** A request with `?dryRun` must not write, also if its route has no such option. */
const noQuery = Type.Object({}, noOtherFields);

function putRoute(
  api: Api,
  { sessions, onRequest, requestBytesMax, jsonBytesMax }: WriteParts,
): void {
  const schema = {
    summary: 'Creates a znode, or sets its data',
    params: ZnodeParams,
    querystring: noQuery,
    headers: Conditions,
    body: { content: { 'application/json': { schema: ZnodeBody } } },
    consumes: [bytesType],
    response: { 200: Written, 201: Written },
  };
  api.put('/znodes/*', { schema, onRequest, bodyLimit: jsonBytesMax }, async (request, reply) => {
    const path = validPath(`/${request.params['*']}`);
    const { data, fields } = contentOf(request.body);
    const requestBytes = (data?.length ?? 0) + Buffer.byteLength(path) + requestFieldsBytes;
    if (requestBytes > requestBytesMax) {
      const message = `The data and the path do not fit into a request of ${requestBytesMax} bytes.`;
      throw new ApiError('TOOLARGE', message, 'Store less, or raise jute.maxbuffer.');
    }
    const { 'if-match': ifMatch, 'if-none-match': ifNoneMatch } = request.headers;
    const expect = expectationOf(request.headers);
    if (ifNoneMatch === '*') {
      // The ACL of a create is shorter as a record than as JSON.
      const otherBytes = createFieldsBytes + Buffer.byteLength(JSON.stringify(fields.acl ?? ''));
      const hasRoom = requestBytes + otherBytes + conditionBytes <= requestBytesMax;
      if (ifMatch !== undefined) {
        const message = 'If-Match and If-None-Match contradict each other.';
        throw new ApiError('BADARGUMENTS', message, 'Send only one of them.');
      }
      const options = createOptionsOf(fields);
      const created = await sessions.run(request, (zk) =>
        expect === undefined
          ? zk.createWithStat(path, data, options)
          : createExpected(zk, { path, data, ...options, expect }, hasRoom),
      );
      reply.code(201).header('ETag', '"0"');
      return { path: created.path, stat: statOf(created.stat) };
    }
    const version = expectedVersion(ifMatch);
    refuseCreateOptions(fields);
    const stat = await sessions.run(request, (zk) =>
      expect === undefined
        ? zk.setData(path, data, { version })
        : setExpected(
            zk,
            { path, data, version, expect },
            requestBytes + conditionBytes <= requestBytesMax,
          ),
    );
    reply.header('ETag', `"${stat.version}"`);
    return { path, stat: statOf(stat) };
  });
}

/** The size of a setData without its path and data. */
const requestFieldsBytes = 20;
/** What a create has beyond that: the open ACL, and a TTL. */
const createFieldsBytes = 35;

/** A body is bytes, validated JSON, or missing. */
function contentOf(body: unknown): { data: Uint8Array | null; fields: Partial<ZnodeBody> } {
  if (Buffer.isBuffer(body)) return { data: body, fields: {} };
  if (body === undefined) throw badContentType();
  const fields = body as Partial<ZnodeBody>;
  return { data: dataOf(fields), fields };
}

function aclRoute(api: Api, { main }: Admin, { sessions, onRequest }: WriteParts): void {
  const schema = {
    summary: 'Replaces the ACL of a znode',
    description: 'If-Match has the version of the ACL: aversion in the stat.',
    params: ZnodeParams,
    querystring: noQuery,
    headers: Type.Omit(Conditions, ['if-none-match']),
    body: AclBody,
    response: { 200: Written },
  };
  api.put('/acls/*', { schema, onRequest }, async (request) => {
    const path = validPath(`/${request.params['*']}`);
    const version = expectedVersion(request.headers['if-match']);
    const edit = { ...request.body, version, expect: expectationOf(request.headers) };
    const stat = await sessions.run(request, (zk) =>
      replaceAcl(zk, path, edit, (acl) => main.ask('grantedBy', request.visitor, acl)),
    );
    return { path, stat: statOf(stat) };
  });
}

function multiRoute(api: Api, { sessions, onRequest, jsonBytesMax }: WriteParts): void {
  const schema = {
    summary: 'Applies all operations or none',
    querystring: noQuery,
    body: MultiBody,
    response: { 200: MultiResults },
  };
  api.post('/multi', { schema, onRequest, bodyLimit: jsonBytesMax }, async (request) => {
    const operations = request.body.map(operationOf);
    const outcomes = await sessions.run(request, (zk) => zk.multi(operations));
    const results = request.body.map(({ op, path }, index) => {
      const outcome = outcomes[index];
      if (outcome?.op === 'setData') return { op, path, stat: statOf(outcome.stat) };
      return { op, path: outcome?.op === 'create' ? outcome.path : path };
    });
    return { results };
  });
}
