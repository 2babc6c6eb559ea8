import type { Moment, Recording } from '../../recording/recording.ts';
import type { MemberState } from '../../recording/states.ts';

/** The properties of each tab of the member panel. */
export interface ViewProps {
  recording: Recording;
  moment: Moment;
  member: MemberState;
}
