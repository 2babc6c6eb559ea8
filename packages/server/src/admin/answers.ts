import type { AdminContext } from './access/admin-context.ts';
import { backupAnswers } from './backup/backups.ts';
import type { Answers } from './base/query-types.ts';
import { changeAnswers } from './changes/answers.ts';
import type { ServerQueries } from './channel/server-queries.ts';
import { clusterAnswers } from './cluster/answers.ts';
import { commandAnswers } from './commands/answers.ts';
import { identityAnswers } from './identity/answers.ts';
import { pastAnswers } from './past/answers.ts';
import type { Queries } from './queries.ts';
import { sessionAnswers } from './sessions/answers.ts';
import { connectionAnswers } from './writes/answers.ts';
import { znodeAnswers } from './znodes/answers.ts';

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
