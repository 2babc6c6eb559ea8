import { ErrorCode, OpCode } from '@meerkat/protocol';
import type { OddOutcome } from './odd-probe.ts';
import type { OddRequest } from './odd-requests.ts';

/** A malformed request with different results in Java 3.9.6 and Meerkat, and the reason. */
export interface OddDifference {
  readonly name: string;
  readonly reason: string;
  readonly applies: (request: OddRequest, java: OddOutcome, ours: OddOutcome) => boolean;
}

export const oddDifferences: readonly OddDifference[] = [
  {
    name: 'a null ACL in a multi',
    reason:
      'Java fails to decode the multi and logs the error with a used zxid; we fail that operation, as both do outside a multi',
    applies: ({ type }, java, ours) =>
      type === OpCode.multi &&
      errorOf(java) === ErrorCode.marshallingError &&
      java.zxids === 0 &&
      resultsOf(ours).some(({ err }) => err === ErrorCode.invalidAcl),
  },
  {
    name: 'a null path in a multi',
    reason:
      'both answer MARSHALLINGERROR and use up a zxid; Java proposes nothing with it, and in an ensemble no write is committed after that',
    applies: ({ type, text }, java, ours) =>
      type === OpCode.multi &&
      text.endsWith('path null') &&
      errorOf(java) === ErrorCode.marshallingError &&
      errorOf(ours) === ErrorCode.marshallingError &&
      java.zxids === ours.zxids,
  },
  {
    name: 'a null path in addWatch and removeWatches',
    reason: 'Java keeps a watch on null, which nothing can ever fire; we answer MARSHALLINGERROR',
    applies: ({ type, text }, _java, ours) =>
      (type === OpCode.addWatch || type === OpCode.removeWatches) &&
      text.endsWith('path null') &&
      errorOf(ours) === ErrorCode.marshallingError,
  },
];

interface Result {
  readonly err: number;
}

function errorOf({ answers }: OddOutcome): number | undefined {
  return (answers.at(-1) as Partial<Result> | undefined)?.err;
}

function resultsOf({ answers }: OddOutcome): readonly Result[] {
  const body = (answers.at(-1) as { body?: unknown } | undefined)?.body;
  return Array.isArray(body) ? (body as readonly Result[]) : [];
}
