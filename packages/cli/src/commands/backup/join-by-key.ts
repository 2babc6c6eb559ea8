/**
 * Connects a member with the store of `backup.store`, in place of `backup init` and `backup join`.
 *
 * The key is no permission to write, since a copy for tests has it too, with the same history. The
 * permission is `backup.id`, which holds for one host and path, and is passed on within a running
 * ensemble: the first member gets it with the empty store, and each other one from a member that
 * has it. In a copy, no member has it.
 *
 * Only the first line of a store is begun here. Another history needs an operator.
 */
import { setTimeout as delay } from 'node:timers/promises';
import {
  type ArchivedMember,
  ArchiveError,
  type Codec,
  findOwnLine,
  type MemberProgress,
  type ObjectStore,
  Repository,
  requireJoinable,
  StoreError,
} from '@meerkat/archive';
import { type BackupIdentity, readBackupFiles, writeIdentity } from '@meerkat/archive/member-files';
import { temporaryFile } from '@meerkat/archive/node';
import type { JoinedStore, LineEnsemble } from '@meerkat/server/members';
import { archiverLimits } from '../../base/limits.ts';
import { hasValues, makeFolder } from '../../past/backup/init-backup.ts';
import { hasRepository } from '../../past/open-repository.ts';

/** A member, and the store that its zoo.cfg names. */
export interface Joining {
  readonly dataDir: string;
  readonly member: ArchivedMember;
  readonly ensemble: LineEnsemble;
  readonly store: ObjectStore;
  readonly codec: Codec;
  readonly keyFile: string | null;
  /** Asks the other members which stores they have joined. */
  joinedStores(): Promise<readonly JoinedStore[]>;
  /** Waits before the other members are asked again. Default: a second. */
  readonly pause?: () => Promise<void>;
}

/**
 * Returns the member's permission for the store. Creates the store and its first line if necessary.
 *
 * @throws ArchiveError when the member does not serve, or may not write to the store
 */
export async function joinByKey(joining: Joining): Promise<BackupIdentity> {
  const { dataDir, member, store, keyFile } = joining;
  const { identity, isOwn } = await readBackupFiles(dataDir);
  const own = isOwn ? identity : null;
  const progress = await member.ask();
  const repository = await openOrCreate(joining, progress, identity);
  const storeId = repository.settings.id;
  const isEmpty = (await repository.currentLine()) === null;
  if (!isEmpty && own?.storeId !== storeId) await requireAdmission(joining, progress, repository);
  const wanted = { storeId, store: store.address, keyFile, isContinuous: true };
  // Before the first line, so that a store with a line always has a member that admits the others.
  const joined =
    own !== null && hasValues(own, wanted)
      ? own
      : writeIdentity(dataDir, { server: null, clientConfiguration: null, ...own, ...wanted });
  if (isEmpty) {
    const origin = { reason: 'init', name: null, createdMs: Date.now() } as const;
    await repository.offerLine(1, { ...origin, ...joining.ensemble });
  }
  return joined;
}

async function openOrCreate(
  joining: Joining,
  { isLeader }: MemberProgress,
  identity: BackupIdentity | null,
): Promise<Repository> {
  const { store, codec, ensemble } = joining;
  // The leader goes first, so that the others notice a folder that they do not share with it.
  const goesFirst = isLeader || ensemble.members.length === 0;
  const exists = () => hasRepository(store);
  if (await (goesFirst ? exists() : patiently(joining, exists)))
    return Repository.open(store, codec);
  const isKnown = [identity, ...(await joining.joinedStores())].some(
    (joined) => joined?.store === store.address,
  );
  if (isKnown && !(await exists())) {
    throw new StoreError(
      `open ${store.address}`,
      'the backup that the ensemble has begun there is missing',
      'Mount the folder, which must be the same on all members. Only if the backup is lost, begin ' +
        'another one with `meerkat backup init <zoo.cfg>` on one member.',
    );
  }
  await makeFolder(store);
  return Repository.create(store, codec, { packing: 'gzip', onlyFrom: null }).catch(
    async (error: unknown) => {
      if (await exists()) return Repository.open(store, codec);
      throw error;
    },
  );
}

async function requireAdmission(
  joining: Joining,
  progress: MemberProgress,
  repository: Repository,
): Promise<void> {
  const { member, store } = joining;
  const { history = { id: null, formerId: null } } = progress;
  const newest = await repository.currentLine();
  const line = newest && (await findOwnLine(member, progress, repository, newest));
  if (line !== null)
    await requireJoinable(member, history, { repository, line, stage: temporaryFile });
  const isAdmitted = async () =>
    (await joining.joinedStores()).some(({ storeId }) => storeId === repository.settings.id);
  if (await patiently(joining, isAdmitted)) return;
  throw new ArchiveError(
    `No running member of this ensemble has joined ${store.address} from its present host and ` +
      'path, so this may be a copy, which must not write to the store. In a copy, remove ' +
      'backup.store and backup.id. If the ensemble itself has moved, run ' +
      '`meerkat backup join <zoo.cfg>` on one member.',
  );
}

/** Gives members that start together the time to do their part. */
async function patiently(
  { pause = () => delay(1000) }: Joining,
  isDone: () => Promise<boolean>,
): Promise<boolean> {
  for (let pauses = 0; !(await isDone()); pauses++) {
    if (pauses === archiverLimits.joinPausesMax) return false;
    await pause();
  }
  return true;
}
