import { MessageChannel } from 'node:worker_threads';
import {
  apiLimits,
  isSet,
  JobHeaders,
  noOtherFields,
  RevisionsPage,
  RevisionsQuery,
  UndoBody,
  UndoReport,
} from '@meerkat/api';
import type { Change } from '@meerkat/archive';
import { ZooKeeperError } from '@meerkat/client';
import { asZxid, formatZxid, parseChangeId } from '@meerkat/protocol';
import { clientLiveTree, type LiveTree, type PhaseObserver, Written } from '@meerkat/subtree';
import type { FastifyRequest } from 'fastify';
import { Type } from 'typebox';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import { Slots } from '../base/slots.ts';
import type { ChangeAuthors } from '../changes/change-authors.ts';
import type { CommittedLog } from '../changes/committed-log.ts';
import { cursorWith, splitCursor } from '../changes/fold-cursor.ts';
import type { Admin } from '../channel/admin.ts';
import type { Api } from '../http/api.ts';
import { patiently } from '../http/idle-timeout.ts';
import type { Jobs } from '../http/jobs.ts';
import { requireWriter } from '../identity/require-writer.ts';
import { changeField, stoppedError } from '../writes/stopped-error.ts';
import type { WriteSessions } from '../writes/write-sessions.ts';
import { hex } from '../znodes/stats.ts';
import { validPath } from '../znodes/znode-errors.ts';
import { committedPoint, pointOf, unverifiedField } from './committed-point.ts';
import { hiddenHint, storeHint } from './hints.ts';
import type { Reach } from './past-files.ts';
import { PastMemoryError, PastThread } from './past-thread.ts';
import { serveTree } from './port-tree.ts';
import type { UndoJob, UndoResult } from './run-undo.ts';

/** The routes `/revisions` and `/undo`, behind `meerkat history` and `meerkat undo`. */
export class UndoRoutes {
  readonly #admin: Admin;
  readonly #parts: UndoParts;
  /** Of its own, so that an undo neither waits for reads of the past nor ends with one of them. */
  readonly #thread: PastThread;
  readonly #searches = new Slots(adminLimits.logSearchesMax, 'searches for revisions');
  readonly #undos = new Slots(adminLimits.undosMax, 'undos');

  constructor(admin: Admin, parts: UndoParts) {
    this.#admin = admin;
    this.#parts = parts;
    this.#thread = new PastThread(admin, adminLimits.undoMsMax, adminLimits.undoHeap);
  }

  add(api: Api): void {
    const admin = this.#admin;
    api.get('/revisions', { schema: schemas.revisions }, async (request) => {
      await admin.main.ask('readableAfter', request.visitor, 'read');
      const list = () => this.#revisions(request, request.query);
      return patiently({ admin, request }, this.#searches.run(list));
    });
    const onRequest = async (request: FastifyRequest): Promise<void> => {
      await admin.main.ask('readableAfter', request.visitor, 'undo');
      await requireWriter(admin, request);
    };
    api.post('/undo', { schema: schemas.undo, onRequest }, (request) => {
      const undo = () =>
        this.#parts.jobs.run(request, (observer) => this.#undo(request, request.body, observer));
      return patiently({ admin, request }, this.#undos.run(undo));
    });
  }

  /** The permission comes last, so that it covers the ACLs of all transactions up to the head. */
  async #reach({ visitor }: FastifyRequest, purpose: 'read' | 'undo'): Promise<Reach> {
    const { main } = this.#admin;
    const { zxid, committedZxid } = await this.#parts.log.settledHead();
    const afterZxid = await main.ask('readableAfter', visitor, purpose);
    if (zxid >= committedZxid) return { afterZxid, throughZxid: zxid };
    const message = 'The log of this member lacks the latest changes: its disk is behind.';
    throw new ApiError('NOTSERVING', message, 'Ask another member.');
  }

  async #revisions(request: FastifyRequest, query: RevisionsQuery): Promise<RevisionsPage> {
    const { from, to, session, only, limit = apiLimits.changesPageMax } = query;
    const [, folds] = splitCursor(query.listed);
    const wanted = {
      path: validPath(query.path),
      recursive: isSet(query.recursive),
      fold: isSet(query.fold),
      limit,
      folds,
      ...(query.oldest !== undefined && { oldest: query.oldest }),
      ...(from !== undefined && { from: pointOf('from', from) }),
      ...(to !== undefined && { to: pointOf('to', to) }),
      ...(session !== undefined && { session }),
      ...(only !== undefined && { only: only.split(',') as Change['type'][] }),
    };
    const reach = await this.#reach(request, 'read');
    const list = await this.#parts.past.ask('pastRevisions', wanted, reach);
    const stamps = new Map(
      list.revisions.map(({ zxid, session }) => [zxid, { zxid: asZxid(Number(zxid)), session }]),
    );
    const authors = await this.#parts.authors.find([...stamps.values()]);
    const byZxid = new Map([...stamps].map(([zxid, stamp]) => [zxid, authors.get(stamp)]));
    const { nextZxid, missing } = list;
    const listed = nextZxid !== null && cursorWith('', nextZxid, list.folds);
    return {
      revisions: list.revisions.map((revision) => {
        const { address = null, users = [] } = byZxid.get(revision.zxid) ?? {};
        return { ...revision, address, users };
      }),
      next: nextZxid === null ? null : formatZxid(nextZxid),
      ...(listed && { listed }),
      missingBefore: missing && formatZxid(missing.beforeZxid),
      hint: missing && (missing.isHidden ? hiddenHint : this.#storeHint()),
      ...unverifiedField(list),
    };
  }

  #undo(request: FastifyRequest, body: UndoBody, observer: PhaseObserver): Promise<UndoReport> {
    const subject = subjectOf(body);
    // The new session is a transaction, so this member has all earlier ones when it begins.
    return this.#parts.sessions.run(request, async (zk) => {
      const reach = await this.#reach(request, 'undo');
      if (typeof subject !== 'string') await this.#requireCommitted(subject, reach);
      const tree = clientLiveTree(zk, this.#admin.settings.frameBytesMax, observer);
      const job = { ...body, subject, reach, storeHint: this.#storeHint() };
      const written = new Written('undo', body.message);
      const report = await this.#runInThread(recording(tree, written), job).catch(
        async (error: unknown) => {
          throw job.apply ? await stoppedError(error, written, zk) : error;
        },
      );
      if (job.apply && report.conflicts.length > 0) throw conflictsError(report);
      return { ...report, ...(await changeField(written, zk)), writer: hex(zk.sessionId) };
    });
  }

  async #requireCommitted(range: Exclude<UndoJob['subject'], string>, reach: Reach): Promise<void> {
    if (range.lastZxid > reach.throughZxid) {
      const message = `Cannot undo: the transactions end at ${formatZxid(reach.throughZxid)}.`;
      throw new ApiError('NOTFOUND', message, 'Take the zxid from `meerkat history`.');
    }
    const point = { kind: 'zxid', zxid: asZxid(range.firstZxid - 1) } as const;
    await committedPoint(this.#parts.past, this.#parts.log, point, this.#storeHint());
  }

  async #runInThread(tree: LiveTree, job: UndoJob): Promise<UndoResult> {
    const { port1, port2 } = new MessageChannel();
    let isRunning = true;
    const running = this.#thread.ask('undo', job, port2, tree.requestBytesMax).finally(() => {
      isRunning = false;
    });
    try {
      return await Promise.race([running, serveTree(tree, port1)]);
    } catch (error) {
      throw interruption(error, job);
    } finally {
      if (isRunning) this.#thread.stop();
      port1.close();
    }
  }

  #storeHint(): string {
    return storeHint(this.#admin.settings.dataDir);
  }
}

/** The services that the routes share with others. */
export interface UndoParts {
  readonly log: CommittedLog;
  readonly past: PastThread;
  readonly authors: ChangeAuthors;
  readonly sessions: WriteSessions;
  readonly jobs: Jobs;
}

function subjectOf({ path, change, from, to = from, session }: UndoBody): UndoJob['subject'] {
  if (path !== undefined) validPath(path);
  const hasRange = to !== undefined || session !== undefined;
  if (path !== undefined && change === undefined && !hasRange) return path;
  const range = `${from}..${to}${session === undefined ? '' : `@${session.toLowerCase()}`}`;
  const id = change !== undefined && hasRange ? null : parseChangeId(change ?? range);
  if (id !== null) return { ...id, path };
  const hint =
    'Send only "path", or "change", or "from" with a zxid above 0x0 that is not after "to".';
  throw new ApiError('BADARGUMENTS', 'Cannot tell which change to undo.', hint);
}

function conflictsError({ conflicts }: UndoResult): ApiError {
  const { path, reason } = conflicts[0] as UndoResult['conflicts'][number];
  const hint = 'Nothing is written. A request without "apply" lists all conflicts.';
  return new ApiError('CANNOTUNDO', `Cannot undo: ${path} ${reason}.`, hint, { details: { path } });
}

/** The thread may be ended at any moment, so its writes are counted here. Trials always fail. */
function recording(tree: LiveTree, written: Written): LiveTree {
  return { ...tree, write: (writes) => written.send(tree, writes) };
}

/** Explains a failure of the session or of the thread. */
function interruption(error: unknown, { apply }: UndoJob): unknown {
  if (apply && error instanceof PastMemoryError) {
    const hint = 'Undo the same zxids with --source to write the rest.';
    return new ApiError('TOOLARGE', 'The undo was interrupted: it needs too much memory.', hint);
  }
  const isStopped = error instanceof ApiError && error.code === 'OPERATIONTIMEOUT';
  if (!apply || !(isStopped || error instanceof ZooKeeperError)) return error;
  const reason = isStopped ? 'it takes too long, or the server stops' : error.message;
  const hint = 'Undo the same zxids again to write the rest.';
  return new ApiError('OPERATIONTIMEOUT', `The undo was interrupted: ${reason}.`, hint);
}

const schemas = {
  revisions: {
    summary: 'The changes of a znode with their old and new data, newest first',
    description: 'For superusers, and for all as far back as all znodes were public.',
    querystring: RevisionsQuery,
    response: { 200: RevisionsPage },
  },
  undo: {
    summary: 'Takes a deletion or other changes back; without apply, only plans that',
    description: 'For superusers, and for all with admin.writes=open if no znode is secret.',
    querystring: Type.Object({}, noOtherFields),
    headers: JobHeaders,
    body: UndoBody,
    response: { 200: UndoReport },
  },
};
