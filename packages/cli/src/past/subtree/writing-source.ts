import { ArchiveError, type Source } from '@meerkat/archive';
import type { ZooKeeper } from '@meerkat/client';
import { printNote } from '../../base/run-operation.ts';
import type { Target } from '../../lookup/target.ts';
import { isStore, splitPlace } from '../open-repository.ts';
import { openSource } from '../open-source.ts';
import { refusingUnverified } from '../unverified.ts';
import { doubtAbout } from './compare-source.ts';
import type { WritingOptions } from './subtree-options.ts';

/**
 * Opens the source whose data a command writes into an ensemble. It must have the history of that
 * ensemble, unless the user has typed both: that is the way to copy between ensembles.
 *
 * @param path a znode that the command is about
 * @throws ArchiveError
 */
export async function openWritingSource(
  options: WritingOptions,
  target: Target,
  client: ZooKeeper,
  path: string,
): Promise<Source> {
  const { source: place = '', keyFile, isSourceTyped } = options;
  const source = await openSource(place, keyFile);
  if (!isSourceTyped) printNote(`Source: ${place}.`);
  const areBothTyped = isSourceTyped && target.source?.rank === 'option';
  if (!areBothTyped) {
    // After a restore, only the newest timeline of a store agrees with its ensemble.
    const { address, number } = splitPlace(place);
    const newest = number !== null && isStore(place) ? await openSource(address, keyFile) : source;
    const doubt = await doubtAbout(newest, client, path);
    if (doubt !== null) {
      throw new ArchiveError(
        `Cannot use ${place} for the ensemble at ${options.server}: ${doubt}. Name a source of this ensemble with --source. To write this source all the same, type both --source and one of --server, --client-configuration and --folder.`,
      );
    }
  }
  return refusingUnverified(source, options);
}
