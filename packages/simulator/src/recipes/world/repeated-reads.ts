import { type ClientHooks, RequestTimeoutError } from '@meerkat/client/browser';
import { Violation } from '@meerkat/world';
import type { ScenarioHost } from './recipe-scenario.ts';

/**
 * Returns hooks for one client. They fail the run if a recipe sends a read again at the moment at
 * which it has timed out: the server still has the first one to answer.
 */
export function forbidRepeatedReads(host: Pick<ScenarioHost, 'nowMs' | 'fail'>): ClientHooks {
  const timedOutMs = new Map<string, number>();
  return {
    onCall: ({ operation, path }) => {
      if (!readsOfRecipes.has(operation)) return undefined;
      const read = `${operation} ${path}`;
      if (timedOutMs.get(read) === host.nowMs()) {
        host.fail(new Violation('no request is repeated while it is in flight', read));
      }
      return ({ error, wasSent }) => {
        if (wasSent && error instanceof RequestTimeoutError) timedOutMs.set(read, host.nowMs());
      };
    },
  };
}

/** The scenarios themselves do not send these. */
const readsOfRecipes = new Set(['getData', 'getChildren', 'getChildren2', 'multiRead']);
