/** The commands that connect a member with a store: `init`, `join` and `now`. */

import { mkdirSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import {
  ArchiveError,
  Archiver,
  existingBackupError,
  findOwnLine,
  type Line,
  type ObjectStore,
  observePhases,
  Repository,
  recordWriter,
  requireJoinable,
  StoreError,
  shortLogsError,
} from '@meerkat/archive';
import {
  type BackupIdentity,
  readBackupFiles,
  readIdentity,
  requireIdentity,
  requireJoined,
  writeIdentity,
} from '@meerkat/archive/member-files';
import { isBucket, temporaryFile } from '@meerkat/archive/node';
import { counterOf } from '@meerkat/protocol';
import type { Change } from '../../base/change.ts';
import { commandLine } from '../../base/command-line.ts';
import { archiverLimits } from '../../base/limits.ts';
import { printLine } from '../../base/run-operation.ts';
import { terminalProgress } from '../../base/terminal/progress.ts';
import { asService } from '../../machine/as-service.ts';
import { userFor } from '../../machine/file-owner.ts';
import { asUserSync } from '../../machine/service-user.ts';
import { hasRepository, openCodec, openRepository } from '../open-repository.ts';
import { storeAt } from '../owned-files.ts';
import { type ListOptions, printLines } from './list-backups.ts';
import { LocalMember, lowerPriority } from './local-member.ts';
import { filesOfMembers } from './other-members.ts';

/** The options of `backup join`. The defaults are those in `backup.id`. */
export interface JoinOptions extends Partial<ListOptions> {
  readonly server?: string;
  readonly clientConfiguration?: string;
  readonly newTimeline?: boolean;
}

/** The options of `backup init`. */
export interface InitOptions extends JoinOptions {
  readonly packing?: 'gzip' | 'none';
  readonly onlyFrom?: number;
}

/** The options of `backup now`. */
export interface NowOptions extends JoinOptions {}

/**
 * Lets root use the files of a member as its archiver does, which could not use files of root. A
 * store, key or identity that the operator names keeps the permissions of the operator.
 */
export function asArchiver<Result>(
  place: string,
  { store, keyFile, clientConfiguration }: JoinOptions,
  action: () => Promise<Result>,
): Promise<Result> {
  const isOtherFolder =
    store !== undefined && !isBucket(store) && store !== new LocalMember(place).configured?.store;
  const named = [
    isOtherFolder && store,
    keyFile,
    clientConfiguration || process.env.MEERKAT_CLIENT_CONFIGURATION,
  ];
  return asService(
    place,
    action,
    named.flatMap((path) => path || []),
  );
}

/**
 * Creates a repository, or a new timeline in one. The server need not be running.
 *
 * @returns the fields of `--json`
 */
export async function initBackup(
  place: string,
  options: InitOptions,
  change: Change,
): Promise<object> {
  const member = new LocalMember(place);
  const settings = settingsOf(member, options);
  const { store } = settings;
  if (options.newTimeline) {
    const line = await beginFork(await openJoined(member, settings), member, change);
    if (line !== null)
      change.print(`began timeline ${line.number} of ${store}. ${nextStep(member, place)}`);
    return { store, line: line?.number ?? null };
  }
  if (change.isDryRun) {
    const opened = await storeAt(store);
    openCodec(settings.keyFile);
    if (await hasRepository(opened)) throw existingBackupError(opened);
    await change.step(`create a backup store in ${store}`, () => {});
    return { store };
  }
  const { id, encryption } = (
    await createRepository(member, { ...settings, isContinuous: true }, options)
  ).settings;
  change.mark();
  if (!options.json) printCreation(member, place, settings, options);
  return { store, line: 1, id, encryption };
}

function printCreation(
  member: LocalMember,
  place: string,
  settings: Settings,
  options: InitOptions,
) {
  const { store } = settings;
  printLine(`created ${store}, ${settings.keyFile === null ? 'not encrypted' : 'encrypted'}`);
  if (settings.keyFile !== null) {
    printLine(`Keep a copy of ${settings.keyFile} elsewhere: a restore needs it.`);
  }
  printLine(`Nothing is stored yet. ${nextStep(member, place)}`);
  if (member.configured !== null) return;
  const { keyFile, clientConfiguration } = options;
  const joining = { store, 'key-file': keyFile, 'client-configuration': clientConfiguration };
  const { ids } = member;
  const files = ids === null ? [] : filesOfMembers(place, ids.own, ids.others);
  if (files.length > 0) printLine('On each other member, before that:');
  for (const file of files) printLine(`  ${commandLine(['backup', 'join', file], joining)}`);
}

/** Writes `backup.id` for an existing repository, unless that has another history. */
export async function joinBackup(
  place: string,
  options: JoinOptions,
  change: Change,
): Promise<object> {
  const member = new LocalMember(place);
  const settings = settingsOf(member, options);
  const { store, keyFile } = settings;
  const repository = await openRepository(store, keyFile);
  const { id } = repository.settings;
  const line = await (options.newTimeline
    ? beginFork(repository, member, change)
    : repository.currentLine());
  if (line !== null && !options.newTimeline) {
    const [files, history] = [member.stopped(), member.history()];
    const own = await findOwnLine(files, { history }, repository, line);
    await requireJoinable(files, history, { repository, line: own, stage: temporaryFile });
  }
  const wanted = { ...settings, storeId: id, isContinuous: true };
  const { identity, isOwn } = await readBackupFiles(member.dataDir);
  if (!(isOwn && hasValues(identity, wanted)))
    await change.step(`add this member to ${store}`, () => writeIdentity(member.dataDir, wanted));
  else if (change.isDryRun) change.print(`This member has joined ${store} already.`);
  const timeline = options.newTimeline ? ` with timeline ${line?.number}` : '';
  if (!change.isDryRun) change.print(`joined ${store}${timeline}. ${nextStep(member, place)}`);
  return { store, id, line: line?.number ?? null };
}

/** Whether the content of a `backup.id` has these values. */
export function hasValues(identity: BackupIdentity | null, wanted: object): boolean {
  return Object.entries(wanted).every(([key, to]) => Reflect.get(identity ?? {}, key) === to);
}

/** Returns null in a dry run. */
async function beginFork(repository: Repository, member: LocalMember, change: Change) {
  const text = `make the data of this member the latest state of ${repository.objects.store.address}`;
  const isReal = await change.step(text, () => {});
  return isReal ? beginLine(repository, member, 'fork') : null;
}

function nextStep({ configured }: LocalMember, place: string): string {
  if (configured === null) return `Next: ${commandLine(['backup', 'run', place])}`;
  return 'The servers with backup.store continue by themselves within a minute.';
}

/** Takes one backup, and prints its timeline. */
export async function backUpNow(place: string, options: NowOptions): Promise<void> {
  if (!place) throw new ArchiveError('No server is given. Name its zoo.cfg or its data directory.');
  const local = new LocalMember(place);
  const settings = settingsOf(local, options);
  const member = local.archived(settings);
  observePhases(terminalProgress());
  lowerPriority();
  const { zxid } = await member.ask();
  const isNew = readIdentity(local.dataDir) === null;
  const repository = await (isNew
    ? createRepository(local, settings)
    : openJoined(local, settings));
  if (!isNew) await repository.refuseOverwriting();
  await recordWriter(repository.objects, requireIdentity(local.dataDir));
  const clock = { wallMs: Date.now };
  const archiver = new Archiver({
    member,
    clock,
    openRepository: async () => repository,
    stage: temporaryFile,
  });
  for (let pauseMs = 100; ; pauseMs *= 2) {
    const line = await archiver.archiveNow();
    const endZxid = (await line.ranges()).at(-1)?.throughZxid;
    // A zxid with the counter 0 is the start of an epoch, not a transaction.
    if (endZxid !== undefined && (endZxid >= zxid || counterOf(zxid) === 0))
      return printLines([line], options);
    if (pauseMs > archiverLimits.logPauseMsMax) throw shortLogsError(member, endZxid ?? 0);
    await delay(pauseMs);
  }
}

type Settings = Pick<
  BackupIdentity,
  'store' | 'keyFile' | 'server' | 'clientConfiguration' | 'isContinuous'
>;

/** Combines options with the keys of zoo.cfg and the options in `backup.id`. */
export function settingsOf(member: LocalMember, options: JoinOptions): Settings {
  const { store, keyFile, server, clientConfiguration } = {
    ...readIdentity(member.dataDir),
    ...member.configured,
    ...options,
  };
  if (!store) {
    throw new ArchiveError(
      'No store is given. Pass --store with a folder or s3://bucket/folder, or set MEERKAT_STORE.',
    );
  }
  const settings = {
    store: store.includes('://') ? store : resolve(store),
    keyFile: keyFile ? resolve(keyFile) : null,
    server: server || null,
    clientConfiguration: clientConfiguration ? resolve(clientConfiguration) : null,
  };
  // Refuses a wrong address before anything is written. The server's own archiver needs none.
  if (member.configured === null || settings.server !== null) member.archived(settings);
  return settings;
}

/** Creates the folder of a new store. */
export async function makeFolder({ address }: ObjectStore): Promise<void> {
  if (isBucket(address)) return;
  const [user, options] = [userFor(address), { recursive: true, mode: 0o700 }];
  const create = async () =>
    user === null ? mkdir(address, options) : asUserSync(user, () => mkdirSync(address, options));
  await create().catch((cause: unknown) => {
    const advice = "Create the folder, and give it to the server's user.";
    throw new StoreError(`create ${address}`, cause, advice);
  });
}

async function createRepository(
  member: LocalMember,
  settings: Settings,
  { packing = 'gzip', onlyFrom }: InitOptions = {},
): Promise<Repository> {
  const store = await storeAt(settings.store);
  const codec = openCodec(settings.keyFile);
  await makeFolder(store);
  const repository = await Repository.create(store, codec, {
    packing,
    onlyFrom: onlyFrom?.toString() ?? null,
  });
  await beginLine(repository, member, 'init');
  // A new standalone server has no data directory yet.
  mkdirSync(member.dataDir, { recursive: true, mode: 0o700 });
  writeIdentity(member.dataDir, { ...settings, storeId: repository.settings.id });
  return repository;
}

async function beginLine(
  repository: Repository,
  member: LocalMember,
  reason: 'init' | 'fork',
): Promise<Line> {
  const line = await repository.beginLine(member.origin(reason));
  const { id } = member.history();
  if (id !== null) await line.recordHistoryId(id);
  return line;
}

async function openJoined(member: LocalMember, { store, keyFile }: Settings): Promise<Repository> {
  return requireJoined(requireIdentity(member.dataDir), await openRepository(store, keyFile));
}
