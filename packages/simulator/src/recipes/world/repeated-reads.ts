import { type ClientHooks, RequestTimeoutError } from '@meerkat/client/browser';
import { Violation } from '@meerkat/world';
import type { ScenarioHost } from './recipe-scenario.ts';

/**
 * Returns hooks that fail the run if a read of a recipe times out. The recipe would have to send it
 * again, while the server still has the first one to answer.
 */
export function forbidRepeatedReads(host: Pick<ScenarioHost, 'fail'>): ClientHooks {
  return {
    onCall:
      ({ operation, path }) =>
      ({ error }) => {
        if (!(error instanceof RequestTimeoutError) || !readsOfRecipes.has(operation)) return;
        host.fail(
          new Violation('no request is repeated while it is in flight', `${operation} ${path}`),
        );
      },
  };
}

/** The scenarios themselves do not send these. */
const readsOfRecipes = new Set(['getData', 'getChildren', 'getChildren2', 'multiRead']);
