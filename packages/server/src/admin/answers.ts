import type { AdminContext } from './access/admin-context.ts';
import { BackupAnswers } from './backup/answers.ts';
import { ChangeAnswers } from './changes/answers.ts';
import type { ServerQueries } from './channel/server-queries.ts';
import { ClusterAnswers } from './cluster/answers.ts';
import { CommandAnswers } from './commands/answers.ts';
import { CostAnswers } from './costs/answers.ts';
import { CostMeter } from './costs/cost-meter.ts';
import { IdentityAnswers } from './identity/answers.ts';
import { InquiryAnswers } from './inquiries/answers.ts';
import { LockAnswers } from './locks/answers.ts';
import { RuleAnswers } from './rules/answers.ts';
import { SessionAnswers } from './sessions/answers.ts';
import { ConnectionAnswers } from './writes/answers.ts';
import { ZnodeAnswers } from './znodes/answers.ts';
import { WalkAnswers } from './znodes/walk-answers.ts';

/**
 * All queries of the admin thread to the main thread. Each public method of a class of answers is
 * one. Arguments and results are copied, and an `ApiError` reaches the caller.
 */
export interface Queries extends ServerQueries, RouteAnswers {}

/** All answers except those of `AdminThread` itself. */
export interface RouteAnswers
  extends Methods<BackupAnswers>,
    Methods<CommandAnswers>,
    Methods<ClusterAnswers>,
    Methods<ChangeAnswers>,
    Methods<ConnectionAnswers>,
    Methods<CostAnswers>,
    Methods<IdentityAnswers>,
    Methods<InquiryAnswers>,
    Methods<LockAnswers>,
    Methods<RuleAnswers>,
    Methods<SessionAnswers>,
    Methods<WalkAnswers>,
    Methods<ZnodeAnswers> {}

/** Creates the answers to the queries of all routes. Called once, before the recovery. */
export function createAnswers(context: AdminContext): RouteAnswers {
  const meter = new CostMeter(context.replica, context.clock);
  return {
    ...boundMethods(new BackupAnswers(context)),
    ...boundMethods(new CommandAnswers(context)),
    ...boundMethods(new ClusterAnswers(context)),
    ...boundMethods(new ChangeAnswers(context)),
    ...boundMethods(new ConnectionAnswers(context)),
    ...boundMethods(new CostAnswers(context, meter)),
    ...boundMethods(new IdentityAnswers(context)),
    ...boundMethods(new InquiryAnswers(context)),
    ...boundMethods(new LockAnswers(context)),
    ...boundMethods(new RuleAnswers(context)),
    ...boundMethods(new SessionAnswers(context, meter)),
    ...boundMethods(new WalkAnswers(context)),
    ...boundMethods(new ZnodeAnswers(context)),
  };
}

type Methods<Answers> = Pick<Answers, keyof Answers>;

function boundMethods<Answers extends object>(answers: Answers): Methods<Answers> {
  const methods = answers as Record<string, (...args: unknown[]) => unknown>;
  const entries = Object.getOwnPropertyNames(Object.getPrototypeOf(answers))
    .filter((name) => name !== 'constructor')
    .map((name) => [name, methods[name]?.bind(answers)]);
  return Object.fromEntries(entries) as Methods<Answers>;
}
