import { type LearnerHandler, LearnerStage } from './learner-handler.ts';

/** A learner, for monitoring. */
export interface LearnerState
  extends Readonly<Pick<LearnerHandler, 'sid' | 'address' | 'type' | 'ackTime' | 'pingTime'>> {
  readonly isServing: boolean;
  readonly isSynchronising: boolean;
}

/** Returns the state of the learner that a handler is connected to. */
export function learnerStateOf(handler: LearnerHandler): LearnerState {
  const { sid, address, type, ackTime, pingTime, stage } = handler;
  const isServing = stage === LearnerStage.serving;
  const isSynchronising = handler.isStreaming || stage < LearnerStage.serving;
  return { sid, address, type, ackTime, pingTime, isServing, isSynchronising };
}
