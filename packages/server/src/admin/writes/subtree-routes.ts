import {
  apiLimits,
  Conditions,
  CopyQuery,
  Deleted,
  DeletePreview,
  DeleteQuery,
  ImportQuery,
  ImportReport,
  isSet,
  JobHeaders,
  MoveQuery,
  ZnodeParams,
} from '@meerkat/api';
import type { ZooKeeper } from '@meerkat/client';
import { ErrorCode } from '@meerkat/protocol';
import {
  checkSeries,
  clientLiveTree,
  type LiveTree,
  planCopy,
  planDeletion,
  planImport,
  planMove,
  previewSeries,
  type ReadableTree,
  RefusedPartError,
  type Series,
  Written,
} from '@meerkat/subtree';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { Type } from 'typebox';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import type { Admin } from '../channel/admin.ts';
import type { Api } from '../http/api.ts';
import { patiently } from '../http/idle-timeout.ts';
import type { Jobs } from '../http/jobs.ts';
import { requireWriter } from '../identity/require-writer.ts';
import { firstNames } from '../znodes/first-names.ts';
import { linesType } from '../znodes/routes.ts';
import type { TreeReader } from '../znodes/tree-reader.ts';
import { found, validPath } from '../znodes/znode-errors.ts';
import { expectationOf, requireStat } from './expected-znode.ts';
import { importedZnodes } from './imported-znodes.ts';
import { digests, hash, readRoot, ShownDigest } from './plan-digest.ts';
import { changeField, conflictError, type Subject, stoppedError } from './stopped-error.ts';
import { refusedReport, reportOf } from './transfer-report.ts';
import { expectedVersion } from './write-arguments.ts';
import type { WriteSessions } from './write-sessions.ts';

/** The services that the routes share with others. */
export interface SubtreeParts {
  readonly reader: TreeReader;
  readonly sessions: WriteSessions;
  readonly jobs: Jobs;
}

/** The routes `DELETE /znodes/{path}`, `/import`, `/copy` and `/move`. */
export class SubtreeRoutes {
  readonly #admin: Admin;
  readonly #parts: SubtreeParts;

  constructor(admin: Admin, parts: SubtreeParts) {
    this.#admin = admin;
    this.#parts = parts;
  }

  add(api: Api): void {
    const onRequest = (request: FastifyRequest) => requireWriter(this.#admin, request);
    api.delete('/znodes/*', { schema: schemas.delete }, async (request, reply) => {
      const { query, headers } = request;
      const path = validPath(`/${request.params['*']}`);
      const canAccept =
        isSet(query.recursive) && query.digest !== undefined && !isSet(query.acceptChanges);
      const call = { request, reply, subject: { path, canAccept } };
      if (isSet(query.dryRun)) return this.#previewDeletion(call, path, query);
      await onRequest(request);
      const version = expectedVersion(headers['if-match']);
      if (isSet(query.recursive) || (query.digest ?? headers['meerkat-expect']) !== undefined)
        return this.#delete(call, path, query, version);
      await this.#parts.sessions.run(request, (zk) => zk.delete(path, { version }));
      return { deleted: 1 };
    });
    for (const [name, plan] of [
      ['copy', planCopy],
      ['move', planMove],
    ] as const) {
      api.post(`/${name}`, { schema: schemas[name], onRequest }, async (request, reply) => {
        const [from, to] = [validPath(request.query.from), validPath(request.query.to)];
        const total = found(
          from,
          await this.#admin.main.ask('subtreeSize', request.visitor, from),
        ).znodes;
        const acceptsChanges = isSet((request.query as CopyQuery).acceptChanges);
        const series = { plan: (tree: LiveTree) => plan(tree, from, to), acceptsChanges, total };
        const subject = { path: from, canAccept: name === 'copy' && !acceptsChanges };
        return this.#transfer(
          { request, reply, subject },
          new Written(name, request.query.message),
          series,
          request.query,
        );
      });
    }
    // In a scope of its own, because JSON of this length could fill the heap in one step.
    void api.register(async (scope: Api) => {
      scope.removeContentTypeParser('application/json');
      const options = { schema: schemas.import, onRequest, bodyLimit: apiLimits.importBytesMax };
      scope.post('/import', options, (request, reply) => {
        const { query } = request;
        const path = validPath(query.path);
        const { znodes, text } = importedZnodes(request.body);
        const flags = {
          overwrite: isSet(query.overwrite),
          ignoreAcls: isSet(query.ignoreAcls),
          acceptChanges: isSet(query.acceptChanges),
        };
        const plan = (tree: LiveTree) => planImport(tree, path, znodes(), flags);
        const call = { request, reply, subject: { path, canAccept: false } };
        const input = [text, JSON.stringify([flags.overwrite, flags.ignoreAcls])];
        return this.#transfer(call, new Written('import', query.message), { plan }, query, input);
      });
    });
  }

  /** Only `checkPermissions` needs a session, so a visitor that may not write gets a preview. */
  async #previewDeletion(call: Call, path: string, query: DeleteQuery): Promise<DeletePreview> {
    const total = await this.#deletedCount(call, path, query);
    const series = { plan: (tree: ReadableTree) => planDeletion(tree, path), digests, total };
    const isChecked = isSet(query.checkPermissions);
    if (isChecked) await requireWriter(this.#admin, call.request);
    const { root, planned } = await (isChecked
      ? this.#write(call, new Written('delete'), async (tree) => ({
          root: await readRoot(tree, path),
          planned: await checkSeries(tree, series, true),
        }))
      : this.#read(call, async (tree) => ({
          root: await readRoot(tree, path),
          planned: await previewSeries(tree, series),
        })));
    const { preview } = planned;
    if (preview.conflicts[0] !== undefined) throw conflictError(preview.conflicts[0]);
    return {
      znodes: preview.counts.delete,
      ephemerals: preview.noteCount('ephemeral'),
      dataBytes: preview.deletedBytes,
      paths: firstNames(preview.paths.delete),
      digest: ShownDigest.format(planned.digest, planned, root),
    };
  }

  /** Without a digest, or with `acceptChanges`, the deletion takes whatever is there. */
  async #delete(
    call: Call,
    path: string,
    query: DeleteQuery,
    rootVersion: number,
  ): Promise<Deleted> {
    const shown = query.digest === undefined ? undefined : new ShownDigest(query.digest);
    const acceptsChanges = isSet(query.recursive) && isSet(query.acceptChanges);
    const expect = expectationOf(call.request.headers);
    const isUnconditional = shown === undefined || acceptsChanges;
    const options = {
      isUnconditional,
      rootVersion,
      rootExpectation: (acceptsChanges && shown?.root) || expect,
    };
    const series = {
      plan: (tree: LiveTree) => planDeletion(tree, path, options),
      total: await this.#deletedCount(call, path, query),
      ...(!isUnconditional && { digests }),
    };
    const attemptsMax =
      isUnconditional && (isSet(query.inParts) || acceptsChanges)
        ? adminLimits.deletionAttemptsMax
        : 1;
    const written = new Written('delete', query.message);
    return this.#write(
      call,
      written,
      async (tree) => {
        for (let attempts = 1; ; attempts++) {
          const checked = await checkSeries(tree, series, false);
          const [conflict] = checked.preview.conflicts;
          if (conflict?.code === ErrorCode.noNode && written.editCount > 0) break;
          if (conflict !== undefined) throw conflictError(conflict);
          // The member may have lagged behind when it counted the znodes.
          requireRecursive(path, checked.preview.counts.delete, query);
          const root = await readRoot(tree, path);
          requireStat(path, root, expect);
          shown?.requireRoot(path, root);
          if (!isUnconditional) shown.requirePlans(checked.digest, checked, call.subject);
          const before = written.editCount;
          try {
            await checked.apply(written);
            break;
          } catch (error) {
            const isOutdated =
              error instanceof RefusedPartError && outdatedCodes.includes(error.code);
            if (!isOutdated || attempts === attemptsMax) throw error;
            if (written.editCount > before) attempts = 0;
          }
        }
        return { deleted: written.editCount };
      },
      () => ({ deleted: written.editCount }),
    );
  }

  /** @throws ApiError if the query does not ask for a subtree of that size */
  async #deletedCount({ request }: Call, path: string, query: DeleteQuery): Promise<number> {
    const { znodes } = found(
      path,
      await this.#admin.main.ask('subtreeSize', request.visitor, path),
    );
    requireRecursive(path, znodes, query);
    if (znodes <= apiLimits.deletedZnodesMax || isSet(query.inParts)) return znodes;
    const message = `Cannot delete ${path}: it has over ${apiLimits.deletedZnodesMax} znodes.`;
    throw new ApiError('TOOLARGE', message, 'If that is meant, add inParts.');
  }

  /** @param input what the plans depend on besides the tree */
  #transfer(
    call: Call,
    written: Written,
    series: Series,
    query: Pick<ImportQuery, 'dryRun' | 'digest'>,
    input: readonly string[] = [],
  ): Promise<ImportReport> {
    return this.#write(call, written, async (tree) => {
      const isDryRun = isSet(query.dryRun);
      const { subject } = call;
      const isBound = isDryRun || !series.acceptsChanges;
      const checked = await checkSeries(tree, isBound ? { ...series, digests } : series, isDryRun);
      const { preview } = checked;
      const plans = hash([checked.digest, ...input]);
      const root = await readRoot(tree, subject.path);
      const report = reportOf(preview, ShownDigest.format(plans, checked, root));
      if (isDryRun) return report;
      requireStat(subject.path, root, expectationOf(call.request.headers));
      const [first] = preview.conflicts;
      if (first?.code !== undefined && first.name === undefined) throw conflictError(first);
      if (first !== undefined) throw refusedReport(first, report);
      const shown = query.digest === undefined ? undefined : new ShownDigest(query.digest);
      if (subject.canAccept || series.acceptsChanges) shown?.requireRoot(subject.path, root);
      if (isBound) shown?.requirePlans(plans, checked, subject);
      const changedPath = await checked.apply(written);
      return { ...report, applied: true, ...(changedPath !== null && { changedPath }) };
    });
  }

  #read<Result>(
    { request, reply }: Call,
    work: (tree: ReadableTree) => Promise<Result>,
  ): Promise<Result> {
    const { reader, jobs } = this.#parts;
    const running = reader.walk(request.visitor, reply.raw, (tree) =>
      jobs.run(request, (observer) => work({ ...tree, observer })),
    );
    return patiently({ admin: this.#admin, request }, running);
  }

  /** Reads without the session, which is faster. */
  #write<Result extends object>(
    call: Call,
    written: Written,
    work: (tree: LiveTree) => Promise<Result>,
    details?: () => Record<string, number>,
  ): Promise<Result> {
    const run = async (readable: ReadableTree, zk: ZooKeeper): Promise<Result> => {
      const own = clientLiveTree(zk, this.#admin.settings.frameBytesMax);
      const result = await work({ ...own, ...readable, sync: () => own.sync() }).catch(
        async (error: unknown) => {
          throw await stoppedError(error, written, zk, details?.(), call.subject);
        },
      );
      return { ...result, ...(await changeField(written, zk)) };
    };
    return this.#read(call, (tree) =>
      this.#parts.sessions.run(call.request, (zk) => run(tree, zk)),
    );
  }
}

interface Call {
  readonly request: FastifyRequest;
  readonly reply: FastifyReply;
  readonly subject: Subject;
}

function requireRecursive(path: string, znodes: number, query: DeleteQuery): void {
  if (znodes > 1 && !isSet(query.recursive))
    throw new ApiError('NOTEMPTY', `${path} has children.`, 'Add ?recursive.');
}

const outdatedCodes: readonly ErrorCode[] = [ErrorCode.noNode, ErrorCode.notEmpty];

/** `Meerkat-Expect` describes the root: of the source, or of the target of an import. */
const headers = Type.Object({
  ...Type.Pick(Conditions, ['meerkat-expect']).properties,
  ...JobHeaders.properties,
});

const transfer = { querystring: CopyQuery, headers, response: { 200: ImportReport } };

const schemas = {
  delete: {
    summary: 'Deletes a znode or a subtree',
    params: ZnodeParams,
    querystring: DeleteQuery,
    headers: Type.Object({
      ...Type.Pick(Conditions, ['if-match']).properties,
      ...headers.properties,
    }),
    response: { 200: Type.Union([Deleted, DeletePreview]) },
  },
  import: {
    ...transfer,
    summary: 'Writes an export below a path, unless a znode is in conflict',
    querystring: ImportQuery,
    consumes: [linesType],
  },
  copy: { ...transfer, summary: 'Copies a subtree to a new path, without its ephemerals' },
  move: {
    ...transfer,
    querystring: MoveQuery,
    summary: 'Moves a subtree to a new path, in one transaction',
  },
};
