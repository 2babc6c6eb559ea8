import { answerRead, type ModelRead } from '../model/model-reads.ts';
import type { ModelCaller } from '../model/model-tree.ts';
import { ModelWatches } from '../model/model-watches.ts';
import type { ModelHistory } from './model-history.ts';

/**
 * An unanswered setWatches with one-shot watches. A member may set them in parts, so each takes
 * effect at some transaction between the request and its reply. This class explains the events of
 * watches whose znodes have changed in that time. All others have to match the state of the reply.
 */
export class RestoredWatches {
  readonly #request: SetWatches;
  readonly #history: ModelHistory;
  readonly #caller: ModelCaller;
  readonly #sentZxid: number;
  /** The watches that a live event may have used up, as `list path`. */
  readonly #fired = new Set<string>();

  /** @param sentZxid the last transaction of the member when the request was sent */
  constructor(request: SetWatches, history: ModelHistory, caller: ModelCaller, sentZxid: number) {
    this.#request = request;
    this.#history = history;
    this.#caller = caller;
    this.#sentZxid = sentZxid;
  }

  /** Handles a live event. Returns whether it can be the first one of a watch of the request. */
  onEvent(event: string, zxid: number): boolean {
    const path = event.slice(event.indexOf(' ') + 1);
    const before = this.#fired.size;
    for (const list of lists.filter((each) => this.#request[each].includes(path))) {
      if (this.#outcomes(list, path, zxid).has(`${event} at ${zxid}`)) {
        this.#fired.add(`${list} ${path}`);
      }
    }
    return this.#fired.size > before;
  }

  /**
   * Returns the request without the watches that have ended before the state of its reply.
   *
   * @param caughtUp the events without a zxid; those of such watches are removed
   * @param watches those of the connection, which count withheld events
   */
  remainder(zxid: number, caughtUp: string[], watches: ModelWatches): SetWatches {
    const remains = (list: List, path: string): boolean => {
      const outcomes = this.#outcomes(list, path, zxid);
      if (outcomes.size === 1) return true;
      const index = caughtUp.findIndex((event) => outcomes.has(event));
      if (index !== -1) caughtUp.splice(index, 1);
      if (index !== -1 || this.#fired.has(`${list} ${path}`)) return false;
      if (outcomes.has('withheld')) watches.withheld++;
      return !outcomes.has('withheld');
    };
    const [data = [], exist = [], child = []] = lists.map((list) =>
      this.#request[list].filter((path) => remains(list, path)),
    );
    return { ...this.#request, data, exist, child };
  }

  /**
   * Returns what has become of a watch at `zxid`, for each moment at which it may have been set.
   */
  #outcomes(list: List, path: string, zxid: number): Set<string> {
    const history = this.#history;
    const only = { ...this.#request, data: [], exist: [], child: [], [list]: [path] };
    const last = history.indexAt(zxid);
    const outcomes = new Set<string>();
    for (let start = Math.min(last, history.indexAt(this.#sentZxid)); start <= last; start++) {
      const watches = new ModelWatches();
      let [outcome] = answerRead(history.at(start).tree, only, this.#caller, watches).events ?? [];
      for (let index = start + 1; index <= last && !watches.isEmpty; index++) {
        const version = history.at(index);
        const [event] = version.changes.flatMap((change) => watches.fire(change, this.#caller));
        if (event !== undefined) outcome = `${event} at ${version.zxid}`;
      }
      outcomes.add(outcome ?? (watches.isEmpty ? 'withheld' : 'set'));
    }
    return outcomes;
  }
}

type SetWatches = ModelRead & { kind: 'setWatches' };
type List = (typeof lists)[number];
const lists = ['data', 'exist', 'child'] as const;
