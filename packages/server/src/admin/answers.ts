import type { Answers, Queries, ServerQueries } from '@meerkat/admin';
import { backupAnswers } from './backup/backups.ts';
import type { AdminContext } from './base/admin-context.ts';
import { clusterAnswers } from './cluster-answers.ts';
import { commandAnswers } from './commands/command-answers.ts';
import { pastAnswers } from './past/past-answers.ts';
import { sessionAnswers } from './sessions/session-answers.ts';
import { changeAnswers } from './znodes/change-answers.ts';
import { connectionAnswers } from './znodes/connection-answers.ts';
import { identityAnswers } from './znodes/identity-answers.ts';
import { znodeAnswers } from './znodes/znode-answers.ts';

/** Creates the answers to the queries of all routes. Called once, before the recovery. */
export function createAnswers(context: AdminContext): RouteAnswers {
  return {
    ...backupAnswers(context),
    ...commandAnswers(context),
    ...clusterAnswers(context),
    ...changeAnswers(context),
    ...connectionAnswers(context),
    ...identityAnswers(context),
    ...pastAnswers(context),
    ...sessionAnswers(context),
    ...znodeAnswers(context),
  };
}

/** All answers except those of `AdminThread` itself. */
export type RouteAnswers = Omit<Answers<Queries>, keyof ServerQueries>;
