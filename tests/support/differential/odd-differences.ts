import { ErrorCode, OpCode } from '@meerkat/protocol';
import type { OddOutcome } from './odd-probe.ts';
import type { OddRequest } from './odd-requests.ts';

/** A malformed request with different results in Java 3.10.0 and Meerkat, and the reason. */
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
    name: 'a create in a multi that ends after its path',
    reason:
      'the next header reads as a null ACL; both answer MARSHALLINGERROR, but Java gives the failure no new zxid',
    applies: ({ text }, java, ours) =>
      /^create.* in a multi: cut after 12 bytes$/.test(text) &&
      errorOf(java) === ErrorCode.marshallingError &&
      errorOf(ours) === ErrorCode.marshallingError &&
      java.zxids === 0 &&
      ours.zxids === 1,
  },
  {
    name: 'a null path in checkWatches',
    reason: 'Java finds no watch on null; we answer MARSHALLINGERROR, as to addWatch',
    applies: ({ type, text }, java, ours) =>
      type === OpCode.checkWatches &&
      text.endsWith('path null') &&
      errorOf(java) === ErrorCode.noWatcher &&
      errorOf(ours) === ErrorCode.marshallingError,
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

/** The differences between a follower of Meerkat and a standalone Java server. */
export const followerDifferences: readonly OddDifference[] = [
  ...oddDifferences,
  {
    name: 'a forwarded write that does not decode',
    reason: 'both answer MARSHALLINGERROR; a leader can tell a follower only with a transaction',
    applies: (_request, java, ours) =>
      errorOf(java) === ErrorCode.marshallingError &&
      errorOf(ours) === ErrorCode.marshallingError &&
      java.zxids === 0 &&
      ours.zxids === 1,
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
