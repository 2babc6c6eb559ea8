/** The program of the thread that reads whole snapshots and logs, for one request at a time. */
import { type MessagePort, parentPort, workerData } from 'node:worker_threads';
import {
  AmbiguousTimeError,
  ArchiveError,
  dataBefore,
  type Level,
  levelsAt,
  observePhases,
  type PastZnode,
  type PhaseObserver,
  type Point,
  type ResolvedPoint,
  resolvePoint,
  SubtreeTooLargeError,
  subtreeAt,
  type Value,
} from '@meerkat/archive';
import { DiskError } from '@meerkat/engine';
import { asZxid } from '@meerkat/protocol';
import { ProcessMemory } from '../../runtime/process-memory.ts';
import { garbageLimiter } from '../../runtime/v8-flags.ts';
import type { AdminSettings } from '../base/admin-settings.ts';
import { ApiError, type ApiErrorOptions } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import { listRevisions, type RevisionList, type RevisionsRequest } from './list-revisions.ts';
import { PastFiles, type PastFolders, type Reach } from './past-files.ts';
import { portTree } from './port-tree.ts';
import { runUndo, type UndoJob, type UndoResult } from './run-undo.ts';

/** The data that the thread starts with. */
export type PastSettings = PastFolders & Pick<AdminSettings, 'memoryLimitBytes'>;

/** The queries that it answers. */
export type PastQueries = typeof answers;

/** A message to the thread. */
export interface PastRequest {
  readonly name: keyof PastQueries;
  readonly args: unknown[];
}

/** Its answer. Any other error ends the thread. */
export type PastReply =
  | { readonly value: unknown }
  | (Pick<ApiError, 'code' | 'message' | 'hint'> & ApiErrorOptions)
  | { readonly failure: 'missing' | 'tooLarge' | 'disk' };

/** The state of the elections on which an answer depends. */
export interface Verification {
  /** The first zxid after an election that no digest could verify; null if there is none. */
  readonly unverifiedZxid: number | null;
}

/** A znode and its children. */
export type PastLevel = Level & Verification;

const settings = workerData as PastSettings;
const memory = new ProcessMemory(settings.memoryLimitBytes);
const files = new PastFiles(settings, () => memory.collectIfDue(memory.free().aloneBytes));
const { source } = files;

const answers = {
  async pastPoint(point: Point): Promise<ResolvedPoint & Verification> {
    return { ...(await resolvePoint(source, point)), unverifiedZxid: files.unverifiedZxid };
  },

  /** See `levelsAt`. Fails with `tooLarge` beyond `pastLevelBytesMax`. */
  async pastLevels(path: string, zxid: number): Promise<PastLevel[]> {
    const levels = await levelsAt(source, path, asZxid(zxid), adminLimits.pastLevelBytesMax);
    return levels.map((level) => ({ ...level, unverifiedZxid: files.unverifiedZxid }));
  },

  /** A subtree, with each parent before its children. */
  async pastSubtree(path: string, zxid: number): Promise<{ znodes: PastZnode[] } & Verification> {
    const options = { bytesMax: adminLimits.pastSubtreeBytesMax };
    const subtree = await subtreeAt(source, path, asZxid(zxid), options).catch((error: unknown) => {
      if (!(error instanceof SubtreeTooLargeError)) throw error;
      const message = `Cannot export the past state of ${path}: it needs too much memory.`;
      throw new ApiError('TOOLARGE', message, 'Export its children one by one.');
    });
    return { znodes: subtree.list(), unverifiedZxid: files.unverifiedZxid };
  },

  /** The data of a znode before a transaction; undefined if the files do not prove it. */
  async pastData(path: string, zxid: number): Promise<Value | undefined> {
    const found = await dataBefore(await files.search(), [path], zxid);
    return files.unverifiedZxid === null ? found.get(path) : undefined;
  },

  async pastRevisions(
    request: RevisionsRequest,
    reach: Reach,
  ): Promise<RevisionList & Verification> {
    return {
      ...(await listRevisions(files, request, reach)),
      unverifiedZxid: files.unverifiedZxid,
    };
  },

  /** @param port leads to the visitor's session */
  undo(job: UndoJob, port: MessagePort, requestBytesMax: number): Promise<UndoResult> {
    const [tree, limitGarbage] = [portTree(port, requestBytesMax), garbageLimiter()];
    const observer: PhaseObserver = (phase, done) => {
      limitGarbage();
      tree.observer?.(phase, done);
    };
    observePhases(observer);
    return runUndo(files, { ...tree, observer }, job);
  },
};

parentPort?.on('message', (request: PastRequest) => {
  void answer(request).then((reply) => parentPort?.postMessage(reply));
});

async function answer({ name, args }: PastRequest): Promise<PastReply> {
  files.unverifiedZxid = null;
  try {
    return { value: await (answers[name] as (...args: unknown[]) => unknown)(...args) };
  } catch (error) {
    if (error instanceof ApiError) {
      const { code, message, hint, status, details } = error;
      return { code, message, hint, status, details };
    }
    if (error instanceof AmbiguousTimeError) {
      const hint = '`meerkat history -r /` lists the changes with their zxids and times.';
      return { code: 'BADARGUMENTS', message: error.message, hint };
    }
    if (error instanceof SubtreeTooLargeError) return { failure: 'tooLarge' };
    if (error instanceof ArchiveError) return { failure: 'missing' };
    if (error instanceof DiskError) return { failure: 'disk' };
    throw error;
  }
}
