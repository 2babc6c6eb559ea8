import { type UndoBody, UndoReport } from '@meerkat/api';
import { ArchiveError, isFold, type UndoRequest } from '@meerkat/archive';
import { formatChangeId, formatZxid, parentOf } from '@meerkat/protocol';
import { planAgainAdvice, raiseAdvice, refuse } from '@meerkat/subtree';
import { type AdminClient, AdminError } from '../../admin/admin-client.ts';
import { postJob } from '../../admin/post-job.ts';
import { commandLine } from '../../base/command-line.ts';
import { printLine } from '../../base/run-operation.ts';
import { timeText } from '../../base/time-text.ts';
import { findTarget } from '../../lookup/find-target.ts';
import { askHistory } from '../../past/history/ask-history.ts';
import { historyLine } from '../../past/history/change-lines.ts';
import { ownSourceAfter } from '../../past/own-files.ts';
import { PastMembers, zxidOf } from '../../past/past-client.ts';
import { readingsText } from '../../past/readings.ts';
import { PlanFolder } from '../../past/subtree/plan-folder.ts';
import { conflictLines, printPlan, printResult } from '../../past/subtree/plan-output.ts';
import { refuseChroot } from '../../past/subtree/run-plan.ts';
import { requestOf, subjectText } from '../../past/subtree/run-subtree.ts';
import type { UndoOptions, UndoSubject } from '../../past/subtree/subtree-options.ts';

/** The options of `meerkat undo` without a source. Only those that were typed name addresses. */
export type AskedUndoOptions = Omit<UndoOptions, 'server'> & { readonly server?: string };

/**
 * `meerkat undo` through an admin server, which plans from its own files and also writes.
 *
 * @returns the zoo.cfg to use as the source instead, if no admin server has made a plan
 */
export async function askUndo(
  subject: UndoSubject,
  options: AskedUndoOptions,
): Promise<string | undefined> {
  const { server: named, source } = await findTarget(options, 'change');
  refuseChroot(named);
  const flags = { raise: options.raise, unverifiedIsFine: options.unverifiedIsFine === true };
  let planned: Planned;
  try {
    planned = await previewOf(options, { ...selectionOf(subject, options), ...flags });
  } catch (error) {
    if (error instanceof AdminError && error.readings !== undefined)
      throw new ArchiveError(
        `${error.message}\n${readingsText(error.readings, { url: options.url })}`,
      );
    // With a client file, the undo may be written to another member, and these files may be old.
    if (source !== undefined && (source.rank !== 'found' || source.file)) throw error;
    return ownSourceAfter(error, options);
  }
  const { members, client, preview } = planned;
  const { selection, digest } = preview;
  // A later run may reach another member first.
  const server = members.urls.toSorted().join();
  const folder = new PlanFolder({ ...options, server }, subjectText(subject));
  if (typeof subject === 'string' && !options.json) await printChange(members, subject, selection);
  refuse(conflictLines(preview.conflicts), conflictAdvice(preview));
  const shown = options.apply ? folder.readShown() : null;
  if (shown !== null && shown.hashes.get('/') !== digest) {
    refuse([`The plan differs from that of ${timeText(shown.timeMs)}.`], planAgainAdvice);
  }
  const output = { ...options, server: client.url };
  const plan = { ...preview.plan, skipped: [] };
  // Without an address, `history` would read the store of the variable, which lags behind.
  const needsUrl =
    process.env.MEERKAT_STORE && !(options.server ?? options.clientConfiguration ?? options.folder);
  const place = { url: options.url ?? (needsUrl ? client.url : undefined) };
  const undone = { ...requestIn(selection), subject, place };
  printPlan(plan, output, { splitDeletion: splitOf(preview), undone });
  if (!options.apply) {
    const hashes = new Map([['/', digest]]);
    folder.saveShown({ timeMs: Date.now(), words: '', zxid: undefined, hashes });
    return undefined;
  }
  folder.remove();
  if (plan.parts === 0) return undefined;
  const body = {
    ...selection,
    ...flags,
    digest,
    ...(options.message && { message: options.message }),
  };
  const { written, change } = await write(client, body);
  printResult(plan, written.map(zxidOf), output, change ? commandLine(['undo', change]) : null);
  return undefined;
}

function selectionOf(subject: UndoSubject, options: AskedUndoOptions): UndoBody {
  if (typeof subject === 'string') return { path: subject };
  const { firstZxid, lastZxid, path, sessions } = requestOf(subject, options);
  const [from, to] = [formatZxid(firstZxid), formatZxid(lastZxid)];
  return { from, to, ...(path && { path }), ...(sessions && { session: sessions.join() }) };
}

/** The inverse of `selectionOf`. */
function requestIn({ from, to, path, session }: UndoReport['selection']): UndoRequest {
  return { firstZxid: zxidOf(from), lastZxid: zxidOf(to), path, sessions: session?.split(',') };
}

interface Planned {
  readonly members: PastMembers;
  /** The member that has made the plan. */
  readonly client: AdminClient;
  readonly preview: UndoReport;
}

/** Members purge their files at different times, and a new one has none of the past. */
async function previewOf(options: AskedUndoOptions, body: UndoBody): Promise<Planned> {
  const members = await PastMembers.find(options, 'change');
  const ask = async (client: AdminClient): Promise<Planned> => {
    return { members, client, preview: await postJob(client, '/undo', UndoReport, body) };
  };
  try {
    return await ask(members.client);
  } catch (error) {
    if (!(error instanceof AdminError && ofOneMember.includes(error.code))) throw error;
    for (const other of await members.others()) {
      const planned = await ask(other).catch((next: unknown) => {
        if (next instanceof AdminError && next.code !== 'CANCELLED') return null;
        throw next;
      });
      if (planned !== null) return planned;
    }
    throw error;
  }
}

/** The failures of a plan that may come from the files or the load of one member. */
const ofOneMember = ['TOOOLD', 'TOOLARGE', 'CANNOTUNDO', 'OPERATIONTIMEOUT'];

/** Prints the change that a path stands for, as `history` does. */
async function printChange(
  members: PastMembers,
  path: string,
  selection: UndoReport['selection'],
): Promise<void> {
  const session = selection.session?.split(',').at(-1);
  const pointOf = (text: string) => ({ kind: 'zxid', zxid: zxidOf(text) }) as const;
  const [from, to] = [pointOf(selection.from), pointOf(selection.to)];
  const filter = { from, to, ...(session && { session }), recursive: true, fold: true };
  for await (const change of await askHistory(members, path, filter)) {
    if ('change' in change && (isFold(change) || change.change.path === path))
      return printLine(`undo:  ${historyLine(change)}`);
  }
}

async function write(
  client: AdminClient,
  body: UndoBody & UndoReport['selection'],
): Promise<UndoReport> {
  try {
    return await postJob(client, '/undo', UndoReport, { ...body, apply: true });
  } catch (error) {
    if (!(error instanceof AdminError) || !(error.written || error.code === 'OPERATIONTIMEOUT'))
      throw error;
    const outcome = error.written
      ? `A part of it is written. To take that back: ${undoCommandLine(error.written)}\nTo list`
      : 'Some or all of it may be written. To list';
    // A path could now stand for the undo itself.
    throw new ArchiveError(
      `${error.message}\n${outcome} the missing parts: ${undoCommandLine(body)}`,
    );
  }
}

function conflictAdvice({ conflicts: [first] }: UndoReport): string {
  const path = first?.path ?? '/';
  if (first?.reason.startsWith('cannot keep')) return raiseAdvice;
  if (first?.reason.includes('parent')) {
    const undo = commandLine(['undo', parentOf(path)]);
    return `If the parent was deleted too, \`${undo}\` brings it back.`;
  }
  const history = commandLine(['history', path]);
  return `\`${history}\` shows the later changes. Undo them first, or undo the zxids with a smaller --path.`;
}

function undoCommandLine(selection: UndoReport['selection']): string {
  return commandLine(['undo', formatChangeId(requestIn(selection))], { path: selection.path });
}

function splitOf({ splitDeletion: split }: UndoReport) {
  return split && { path: split.path, first: { zxid: zxidOf(split.from), timeMs: split.time } };
}
