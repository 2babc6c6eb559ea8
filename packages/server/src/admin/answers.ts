import type { Answers, Queries, ServerQueries } from '@meerkat/admin';
import type { AdminContext } from './base/admin-context.ts';
import { clusterAnswers } from './cluster-answers.ts';

/** Creates the answers to the queries of all routes. Called once, before the recovery. */
export function createAnswers(context: AdminContext): RouteAnswers {
  return {
    ...clusterAnswers(context),
  };
}

/** All answers except those of `AdminThread` itself. */
export type RouteAnswers = Omit<Answers<Queries>, keyof ServerQueries>;
