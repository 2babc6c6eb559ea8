import type { MemberContext } from './member-context.ts';

type Settings = 'config' | 'ensemble' | 'limits' | 'timeouts' | 'view';
type Runtime = 'clock' | 'runningClock' | 'notice' | 'endTurn' | 'attempt';

/** A member's settings, voters and clocks, and the few `Fields` of its state that a class uses. */
export type Needs<Fields extends keyof MemberContext> = Pick<
  MemberContext,
  Settings | Runtime | Fields
>;
