import {
  type Clock,
  lossMarkerPath,
  memberFilesError,
  needsSalvage,
  OfflineDatabase,
  StorageError,
  writeAcceptance,
} from '@meerkat/engine';
import { SeededRandom } from '@meerkat/world';
import type { EnsembleMember } from '../members/ensemble-member.ts';

/**
 * Leaves the decision of `meerkat accept-loss`, which names the loss of the present files. The
 * command is another process, so the faults that are planned for the member do not hit it.
 */
export function acceptShownLoss(
  { clock, members }: { readonly clock: Clock; readonly members: readonly EnsembleMember[] },
  member: EnsembleMember,
): void {
  const [disk, { config }] = [member.disk.copy(), member];
  const database = new OfflineDatabase({ disk, clock, random: new SeededRandom(1) }, config);
  let [lastZxid, fault]: [number, StorageError | null] = [-1, null];
  try {
    ({ lastZxid, doubt: fault } = database.recover());
  } catch (error) {
    if (!(error instanceof StorageError)) throw error;
    fault = error;
  }
  const tree = fault && needsSalvage(fault) ? database.salvage() : { lastZxid, gaps: [] };
  const faults = [memberFilesError(disk, config), fault].flatMap((each) => each?.kind ?? []);
  const wasLeaderless = members.every(
    ({ isUp, replica }) => !isUp || replica?.member?.phase === 'election',
  );
  const shown = { faults, ...tree, decidedMs: clock.wallMs(), wasLeaderless };
  const replaceSmallFile = (path: string, bytes: Uint8Array): void =>
    member.disk.place(path, bytes);
  writeAcceptance({ replaceSmallFile }, config.dataDir, shown);
}

/** Leaves the decision of `meerkat member discard-data`. */
export function discardData({ disk, config }: EnsembleMember): void {
  disk.place(lossMarkerPath(config.dataDir, 'discard'), new Uint8Array(0));
}
