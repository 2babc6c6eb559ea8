import type { Profiler } from 'node:inspector';

/** A branch, a function or the rest of a block that has never run. */
export interface Place {
  /** Lines of the source file, from 1. */
  readonly firstLine: number;
  readonly lastLine: number;
  /** The start of its code, without types. */
  readonly code: string;
}

/**
 * Returns the places of a file that V8's block coverage has counted no execution for, in
 * order. V8 has no count for an `else` that is not written.
 *
 * @param script the file as V8 has run it. Node.js replaces types by spaces, so its lines are those
 * of the source
 */
export function unexecutedPlaces(
  functions: readonly Profiler.FunctionCoverage[],
  script: string,
): Place[] {
  const lineAt = (offset: number): number => script.slice(0, offset).split('\n').length;
  const ranges = functions.flatMap((each) => each.ranges).filter((range) => range.count === 0);
  ranges.sort((a, b) => a.startOffset - b.startOffset || b.endOffset - a.endOffset);
  const places: Place[] = [];
  let reportedTo = 0;
  for (const { startOffset, endOffset } of ranges) {
    if (endOffset <= reportedTo) continue;
    reportedTo = endOffset;
    const code = script.slice(startOffset, endOffset).replace(noCodeAtStart, '');
    // The end of a block whose last statement has always left it.
    if (code === '') continue;
    const start = endOffset - code.length;
    places.push({
      firstLine: lineAt(start),
      lastLine: lineAt(start + code.replace(noCodeAtEnd, '').length - 1),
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
/** Includes a `)` or `]` that the formatter has put on a line of its own. */
const noCodeAtEnd = /(?:[\s};]|(?<=\s)[)\]])+$/;
const codeCharactersMax = 70;
