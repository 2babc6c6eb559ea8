import { ErrorCode, OpCode } from '@meerkat/protocol';
import type { OddOutcome } from './odd-probe.ts';
import type { OddRequest } from './odd-requests.ts';

/** A malformed request with different results in Java 3.8.0 and Meerkat, and the reason. */
export interface OddDifference {
  readonly name: string;
  readonly reason: string;
  readonly applies: (request: OddRequest, java: OddOutcome, ours: OddOutcome) => boolean;
}

export const oddDifferences: readonly OddDifference[] = [
  {
    name: 'a single write that does not decode',
    reason: 'both answer MARSHALLINGERROR; 3.8 gives the failure a zxid, trunk and we do not',
    applies: ({ type }, java, ours) =>
      type !== OpCode.multi &&
      errorOf(java) === ErrorCode.marshallingError &&
      errorOf(ours) === ErrorCode.marshallingError &&
      java.zxids === 1 &&
      ours.zxids === 0,
  },
  {
    name: 'create flags in a multi that fit no kind of node',
    reason:
      'since ZOOKEEPER-4026 (3.9.0) such a multi does not decode; before, that operation failed',
    applies: ({ type }, java, ours) =>
      type === OpCode.multi &&
      resultsOf(java).some(({ err }) => err === ErrorCode.badArguments) &&
      errorOf(ours) === ErrorCode.marshallingError,
  },
  {
    name: 'create2 in a multi',
    reason:
      'ZOOKEEPER-4026 (3.9.0) answers with path and Stat; before, create2 became a plain create',
    applies: ({ type }, java, ours) =>
      type === OpCode.multi &&
      resultsOf(ours).some(({ type: kind }) => kind === OpCode.create2) &&
      JSON.stringify(resultsOf(ours).map(({ err }) => err)) ===
        JSON.stringify(resultsOf(java).map(({ err }) => err)) &&
      JSON.stringify(ours.effects) === JSON.stringify(java.effects),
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
  readonly type: number;
  readonly err: number;
}

function errorOf({ answers }: OddOutcome): number | undefined {
  return (answers.at(-1) as Partial<Result> | undefined)?.err;
}

function resultsOf({ answers }: OddOutcome): readonly Result[] {
  const body = (answers.at(-1) as { body?: unknown } | undefined)?.body;
  return Array.isArray(body) ? (body as readonly Result[]) : [];
}
