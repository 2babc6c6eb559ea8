import type { Playback } from '../base/playback.ts';
import { MemberPanel } from './member-panel.tsx';
import { MessagePanel } from './message-panel.tsx';
import { ShellPanel } from './shell-panel.tsx';

/** The text beside the stage: the messages, the data of one member, and the shell of one client. */
export function Panels({ playback }: { playback: Playback }) {
  return (
    <>
      <MessagePanel playback={playback} />
      <MemberPanel playback={playback} />
      <ShellPanel playback={playback} />
    </>
  );
}
