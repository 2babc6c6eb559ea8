import { join } from 'node:path';
import {
  ArchiveError,
  type AuthorFiles,
  Authors,
  authorFilesOf,
  beginPhase,
  extendSource,
  LogSearch,
  observePhases,
  type PhaseObserver,
  type Source,
  storedAuthors,
} from '@meerkat/archive';
import { historyDirectory } from '@meerkat/engine';
import { printNote } from '../../base/run-operation.ts';
import { lateProgress, secondTreeProgress } from '../../base/terminal/progress.ts';
import type { TargetOptions } from '../../lookup/target-options.ts';
import { type AuthorLookup, withMemberAuthors } from '../../past/history/member-authors.ts';
import { isStore, namedSource, openLine } from '../../past/open-repository.ts';
import { openSource } from '../../past/open-source.ts';
import { ownSourceAfter } from '../../past/own-files.ts';
import { diskOf } from '../../past/owned-files.ts';
import { PastMembers } from '../../past/past-client.ts';
import { notingUnverified } from '../../past/unverified.ts';

/** Gets a result from the admin servers, or else from files. */
export async function fromPast<Result>(
  options: PastOptions,
  ask: (members: PastMembers) => Promise<Result>,
  read: (past: Past) => Promise<Result>,
): Promise<Result> {
  const progress = lateProgress(true);
  if (!options.asksMembers) return read(await openPast(options, progress));
  try {
    observePhases(progress);
    beginPhase({ name: 'Looking for a member' });
    const members = await PastMembers.find(options);
    beginPhase({ name: `Waiting for ${members.client.url}, which reads its files` });
    return await ask(members);
  } catch (error) {
    return read(await openPast({ source: await ownSourceAfter(error, options) }, progress));
  }
}

/**
 * Opens `--source`. The files of a member are continued by `--store`, if it has the same history.
 *
 * @throws ArchiveError
 */
async function openPast(options: PastOptions, progress: PhaseObserver): Promise<Past> {
  observePhases(secondTreeProgress(progress));
  beginPhase({ name: 'Opening the source' });
  const place = options.source ?? options.store;
  const { source: files, notes } =
    place && isStore(place)
      ? await storeFiles(place)
      : await withStore(await memberFiles(place), options.store);
  const source = notingUnverified(files);
  const authors = withMemberAuthors(new Authors(notes), place);
  return { source, search: await LogSearch.open(source), authors };
}

/** The options that all commands about the past have. */
export interface PastOptions extends TargetOptions {
  /** Whether admin servers are asked, since no source is named. */
  readonly asksMembers?: boolean;
  readonly source?: string;
  readonly store?: string;
  readonly json?: boolean;
}

/** The states, changes and authors of a history. */
export interface Past {
  readonly source: Source;
  readonly search: LogSearch;
  readonly authors: AuthorLookup;
}

interface Files {
  readonly source: Source;
  readonly notes: AuthorFiles;
}

async function storeFiles(place: string): Promise<Files> {
  const opened = await openLine(place);
  return { source: await namedSource(opened), notes: storedAuthors(opened.line) };
}

async function memberFiles(place: string | undefined): Promise<Files> {
  const source = await openSource(place);
  if ((await source.logs()).length + (await source.snapshots()).length === 0) {
    throw new ArchiveError(`${source.name} has no snapshot or log. Check --source.`);
  }
  const { dataLogDir } = source;
  const disk = diskOf(place ?? source.name);
  const read = async (name: string) =>
    dataLogDir ? disk.readSmallFile(join(dataLogDir, historyDirectory, name)) : null;
  return { source, notes: authorFilesOf(read) };
}

/** A store that is down must not keep an operator from the files at hand. */
async function withStore(member: Files, address: string | undefined): Promise<Files> {
  if (!address) return member;
  try {
    const store = await storeFiles(address);
    const readAuthors: AuthorFiles['readAuthors'] = async (spanZxid) => [
      ...(await store.notes.readAuthors(spanZxid)),
      ...(await member.notes.readAuthors(spanZxid)),
    ];
    const source = await extendSource(member.source, store.source);
    if (source !== null) return { source, notes: { ...member.notes, readAuthors } };
    printNote(`${address} is left out: its log does not match that of ${member.source.name}.`);
  } catch (error) {
    if (!(error instanceof ArchiveError)) throw error;
    printNote(`${address} is left out: ${error.message}`);
  }
  return member;
}
