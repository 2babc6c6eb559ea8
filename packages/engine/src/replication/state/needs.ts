import type { MemberContext } from './member-context.ts';

type Settings = 'config' | 'ensemble' | 'limits' | 'timeouts';
type Runtime = 'clock' | 'runningClock' | 'notice' | 'endTurn' | 'attempt';

/** The settings and clocks of a member, and the few `Fields` of its state that a class uses. */
export type Needs<Fields extends keyof MemberContext> = Pick<
  MemberContext,
  Settings | Runtime | Fields
>;
