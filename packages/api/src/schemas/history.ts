import { type Static, Type } from 'typebox';
import { flag, nullable, TimeMs } from './common.ts';

/** The names of the series that a member records about itself. */
export const seriesNames = [
  'requestsPerSecond',
  'readsPerSecond',
  'writesPerSecond',
  'latencyP50Ms',
  'latencyP99Ms',
  'writeLatencyP50Ms',
  'writeLatencyP99Ms',
  'fsyncP50Ms',
  'fsyncP99Ms',
  'outstanding',
  'connections',
  'sessions',
  'watches',
  'znodes',
  'dataBytes',
  'memoryBytes',
  'busyRatio',
  'stallMs',
] as const;
export type SeriesName = (typeof seriesNames)[number];

/** The parameters of `GET /history`. */
export const HistoryQuery = Type.Object({
  series: Type.Optional(
    Type.String({ description: `Names with commas between. Default: ${seriesNames.join(', ')}` }),
  ),
  ensemble: flag('For all members: sums of rates and of clients, else the highest value'),
  seconds: Type.Optional(
    Type.Integer({
      minimum: 1,
      maximum: 86_400,
      description: 'Up to 900 (default), there is a point per second; above, one per minute',
    }),
  ),
});
export type HistoryQuery = Static<typeof HistoryQuery>;

/** The answer to `GET /history`. */
export const History = Type.Object({
  stepSeconds: Type.Integer(),
  timesMs: Type.Array(TimeMs, { description: 'The end of each step, oldest first' }),
  series: Type.Record(Type.String(), Type.Array(nullable(Type.Number())), {
    description: 'A value for each time; null if there was nothing to measure',
  }),
  missingMembers: Type.Optional(
    Type.Array(Type.String(), { description: 'With `ensemble`: the members without an answer' }),
  ),
  lateMembers: Type.Optional(
    Type.Array(Type.Object({ id: Type.String(), sinceMs: TimeMs }), {
      description: 'With `ensemble`: members whose figures are missing before `sinceMs`',
    }),
  ),
});
export type History = Static<typeof History>;
