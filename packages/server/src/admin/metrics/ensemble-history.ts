import type { History, SeriesName } from '@meerkat/api';
import { adminLimits } from '../base/limits.ts';
import type { OtherMembers } from '../inquiries/other-members.ts';
import type { SampleFeed } from './sample-feed.ts';

/** Joins the charts of all members. Their load does not depend on the number of visitors. */
export class EnsembleHistory {
  readonly #feed: SampleFeed;
  readonly #others: OtherMembers;
  readonly #ownId: number;
  /** By the length of the history. */
  readonly #asked = new Map<number, { untilMs: number; readonly answers: Promise<Answer[]> }>();

  constructor(feed: SampleFeed, others: OtherMembers, ownId: number) {
    this.#ownId = ownId;
    this.#feed = feed;
    this.#others = others;
  }

  /** Like `SampleFeed.history`, for the members that answer. */
  async history(names: readonly string[], seconds: number): Promise<History> {
    const { fineHistorySeconds, historySeconds } = adminLimits;
    const answers = await this.#ask(
      seconds <= fineHistorySeconds ? fineHistorySeconds : historySeconds,
    );
    const own = this.#feed.history(names, seconds);
    const others = answers.flatMap(({ history }) => history ?? []);
    const joined =
      others.length === 0 ? own : joinHistories(own, others, Date.now() - 1000 * seconds);
    return {
      ...joined,
      lateMembers: lateMembers(joined, [{ id: this.#ownId, history: own }, ...answers], Date.now()),
      missingMembers: answers.filter(({ history }) => history === null).map(({ name }) => name),
    };
  }

  #ask(seconds: number): Promise<Answer[]> {
    const last = this.#asked.get(seconds);
    if (last !== undefined && performance.now() < last.untilMs) return last.answers;
    const answers = Promise.all(
      this.#others.places.map(async ({ id, name }): Promise<Answer> => {
        const result = await this.#others.ask(id, 'history', seconds);
        if (typeof result === 'string') return { id, name, history: null };
        // The clocks of the members may differ.
        const offsetMs = Date.now() - result.answer.nowMs;
        const timesMs = result.answer.timesMs.map((timeMs) => timeMs + offsetMs);
        return { id, name, history: { ...result.answer, timesMs } };
      }),
    ).finally(() => {
      asked.untilMs = performance.now() + adminLimits.sampleIntervalMs;
    });
    const asked = { untilMs: Infinity, answers };
    this.#asked.set(seconds, asked);
    return answers;
  }
}

interface Answer {
  readonly id: number;
  readonly name: string;
  readonly history: History | null;
}

/**
 * Returns the series of `own` for all members. They sample at different moments, so each step
 * takes the nearest point of each member.
 */
export function joinHistories(own: History, others: readonly History[], sinceMs: number): History {
  const { stepSeconds } = own;
  const stepMs = 1000 * stepSeconds;
  const all = [own, ...others];
  const firstMs = Math.max(sinceMs, Math.min(...all.map(({ timesMs }) => timesMs[0] ?? Infinity)));
  const lastMs = Math.max(...all.map(({ timesMs }) => timesMs.at(-1) ?? -Infinity));
  const timesMs: number[] = [];
  for (let at = Math.floor(firstMs / stepMs); at <= lastMs / stepMs; at++)
    timesMs.push(at * stepMs);
  const nearMs = nearMsOf(own);
  const places = all.map((history) => nearestPlaces(history.timesMs, timesMs, nearMs));
  const series: History['series'] = {};
  for (const name of Object.keys(own.series)) {
    series[name] = timesMs.map((_, step) => {
      const values = all.flatMap(
        (each, member) => each.series[name]?.[places[member]?.[step] ?? -1] ?? [],
      );
      if (values.length === 0) return null;
      return summed.has(name) ? values.reduce((sum, value) => sum + value) : Math.max(...values);
    });
  }
  return { stepSeconds, timesMs, series };
}

/** Returns the members that the first points of `joined` lack: a start loses a member's past. */
export function lateMembers(
  joined: History,
  members: readonly Pick<Answer, 'id' | 'history'>[],
  nowMs: number,
): NonNullable<History['lateMembers']> {
  const firstMs = joined.timesMs[0] ?? Infinity;
  return members.flatMap(({ id, history }) => {
    const sinceMs = Math.round(history?.timesMs[0] ?? nowMs);
    const isLate = history !== null && sinceMs - firstMs > nearMsOf(joined);
    return isLate ? [{ id: String(id), sinceMs }] : [];
  });
}

/** The newest point of another member is as old as its answer, plus up to a step. */
function nearMsOf({ stepSeconds }: History): number {
  return 1000 * stepSeconds + 2 * adminLimits.sampleIntervalMs;
}

/** Returns for each wanted time the position of the nearest point; -1 if none is near. */
function nearestPlaces(
  timesMs: readonly number[],
  wanted: readonly number[],
  nearMs: number,
): number[] {
  let at = 0;
  return wanted.map((timeMs) => {
    const distance = (place: number): number => Math.abs((timesMs[place] ?? Infinity) - timeMs);
    while (distance(at + 1) < distance(at)) at++;
    return distance(at) <= nearMs ? at : -1;
  });
}

/** The other series take the highest value: that of the slowest member, or of the shared tree. */
const summed: ReadonlySet<string> = new Set<SeriesName>([
  'requestsPerSecond',
  'readsPerSecond',
  'writesPerSecond',
  'outstanding',
  'connections',
  'watches',
]);
