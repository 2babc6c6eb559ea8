/** The treatment of elections at which no digest shows that the old epoch is complete. */
import { ArchiveError, type Election, type Source } from '@meerkat/archive';
import { formatZxid } from '@meerkat/protocol';
import { printNote } from '../base/run-operation.ts';

/** The option of the commands that write a past state. */
export interface UnverifiedOptions {
  readonly unverifiedIsFine?: boolean;
}

/** Returns a source that prints a note for each unverified election. */
export function notingUnverified(source: Source): Source {
  const noted = new Set<number>();
  const onUnverified = (election: Election): void => {
    if (!noted.has(election.firstZxid)) printNote(finding(source, election));
    noted.add(election.firstZxid);
  };
  return { ...source, onUnverified };
}

/** Returns a source that fails at an unverified election, unless the options accept it. */
export function refusingUnverified(source: Source, options: UnverifiedOptions): Source {
  if (options.unverifiedIsFine) return notingUnverified(source);
  const onUnverified = (election: Election): void => {
    throw new ArchiveError(
      `${finding(source, election)} Choose a state after a later snapshot or another source, or ` +
        'pass --unverified-is-fine.',
    );
  };
  return { ...source, onUnverified };
}

function finding({ name }: Source, { lastZxid, firstZxid }: Election): string {
  return (
    `The result crosses an unverified election: no digest in ${name} shows whether transactions ` +
    `are missing between ${formatZxid(lastZxid)} and ${formatZxid(firstZxid)}.`
  );
}
