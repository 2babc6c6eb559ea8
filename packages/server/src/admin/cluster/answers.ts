import { conf } from '../../four-letter-words/machine-words.ts';
import { srvr } from '../../four-letter-words/status-words.ts';
import type { Word } from '../../four-letter-words/word-context.ts';
import type { AdminContext } from '../access/admin-context.ts';
import type { Answers } from '../base/query-types.ts';
import type { ClusterQueries } from './queries.ts';

/** Answers the queries about this member of the cluster. */
export function clusterAnswers(context: AdminContext): Answers<ClusterQueries> {
  const { monitor, replica, words } = context;
  const textOf = (word: Word): string => {
    const answer = word(words, 'client');
    return typeof answer === 'string' ? answer : [...answer].join('');
  };
  return {
    ownReport: () => ({
      facts: monitor.facts(),
      srvr: textOf(srvr),
      figures: new Map(monitor.figures()),
    }),
    ownSettings: () => textOf(conf),
    largestParent(visitor) {
      const { znodes } = replica.state.tree;
      const list = znodes.largestChildList();
      return list !== null && context.access.mayReadNode(visitor, list.node)
        ? znodes.pathOf(list.node)
        : null;
    },
  };
}
