import { ArchiveError, type Line, lostEndError, type Point, type Source } from '@meerkat/archive';
import { splitPlace } from '../stores/open-repository.ts';

/** A line of the store that a restore reads. */
export interface StoredLine {
  readonly line: Line;
  readonly source: Source;
  /** The result of `lostEndOf`. */
  readonly lostEnd: string | null;
}

/**
 * Returns the line that `place` names, or the newest one that had begun at the point.
 *
 * @throws ArchiveError when a time or `latest` would silently give an earlier state
 */
export async function chooseLine(
  lines: readonly StoredLine[],
  place: string,
  point: Point,
): Promise<StoredLine> {
  const { number } = splitPlace(place);
  const isOpen = number === null && point.kind !== 'zxid';
  let chosen: StoredLine | undefined;
  for (const each of lines
    .filter(({ line }) => number === null || line.number === number)
    .reverse()) {
    const [first] = await each.source.snapshots();
    const isLater =
      point.kind === 'zxid'
        ? (first?.zxid ?? 0) > point.zxid
        : point.kind === 'time' && each.line.origin.createdMs > point.timeMs;
    if (isOpen && !isLater) await refuseLostEnd(each, point);
    if (first === undefined) continue;
    chosen = each;
    if (!isLater) break;
  }
  if (chosen === undefined) {
    throw new ArchiveError(`${place} has no full backup. See \`meerkat backup list\`.`);
  }
  return chosen;
}

async function refuseLostEnd({ line, lostEnd }: StoredLine, point: Point): Promise<void> {
  if (lostEnd === null) return;
  const endMs = (await line.ranges()).at(-1)?.throughTimeMs ?? 0;
  if (point.kind !== 'time' || point.timeMs >= endMs) throw lostEndError(line, lostEnd);
}
