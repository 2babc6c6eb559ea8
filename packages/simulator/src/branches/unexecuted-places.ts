import type { Profiler } from 'node:inspector';
import type { SourceMap } from 'node:module';

/** A branch, a function or the rest of a block that has never run. */
export interface Place {
  /** Lines of the source file, from 1. */
  readonly firstLine: number;
  readonly lastLine: number;
  /** The start of its compiled code. */
  readonly code: string;
}

/**
 * Returns the places of a compiled file that V8's block coverage has counted no execution for, in
 * order. V8 has no count for an `else` that is not written.
 */
export function unexecutedPlaces(
  functions: readonly Profiler.FunctionCoverage[],
  compiled: string,
  sourceMap: Pick<SourceMap, 'findEntry'>,
): Place[] {
  const lineAt = (offset: number): number => {
    const lines = compiled.slice(0, offset).split('\n');
    const entry = sourceMap.findEntry(lines.length - 1, lines.at(-1)?.length ?? 0);
    return 'originalLine' in entry ? entry.originalLine + 1 : 0;
  };
  const ranges = functions.flatMap((each) => each.ranges).filter((range) => range.count === 0);
  ranges.sort((a, b) => a.startOffset - b.startOffset || b.endOffset - a.endOffset);
  const places: Place[] = [];
  let reportedTo = 0;
  for (const { startOffset, endOffset } of ranges) {
    if (endOffset <= reportedTo) continue;
    reportedTo = endOffset;
    const code = compiled.slice(startOffset, endOffset).replace(noCodeAtStart, '');
    // The end of a block whose last statement has always left it.
    if (code === '') continue;
    const start = endOffset - code.length;
    places.push({
      firstLine: lineAt(start),
      lastLine: lineAt(start + code.replace(/[\s};]+$/, '').length - 1),
      code: code.replaceAll(/\s+/g, ' ').slice(0, codeCharactersMax),
    });
  }
  return places;
}

/** Returns the number of lines that have a part of a place. */
export function countLines(places: readonly Place[]): number {
  const lines = new Set<number>();
  for (const { firstLine, lastLine } of places) {
    for (let line = firstLine; line <= lastLine; line++) lines.add(line);
  }
  return lines.size;
}

const noCodeAtStart = /^(?:[\s{};]|\/\/.*)+/;
const codeCharactersMax = 70;
