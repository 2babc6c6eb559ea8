import { Button, Notice, useStore } from '@meerkat/console/shared';
import { useEffect } from 'preact/hooks';
import { course } from '../lessons/course/course.ts';
import type { CourseEntry } from '../lessons/lesson.ts';
import { encodeLink, type SharedLink } from '../playback/share-link.ts';
import { language, t } from './base/language.ts';
import type { Playback } from './base/playback.ts';
import { version } from './base/version.ts';
import { EditableStage } from './controls/editable-stage.tsx';
import { Workbench } from './frame/workbench.tsx';
import { FreeGuide } from './free-mode/free-guide.tsx';
import { LessonPanel } from './lesson/lesson-panel.tsx';
import { MemberPanel } from './panels/member-panel.tsx';
import { MessagePanel } from './panels/message-panel.tsx';
import { ShellPanel } from './panels/shell-panel.tsx';
import { keepOverReload } from './reload.ts';
import { Futures } from './timeline/futures.tsx';
import { Timeline } from './timeline/timeline.tsx';
import { useWorld } from './use-world.ts';

interface WorldScreenProps {
  link: SharedLink;
  /** Undefined in the free mode. */
  entry: CourseEntry | undefined;
  onRestart: () => void;
}

/** A lesson or the free mode: a world that the user changes. */
export function WorldScreen({ link, entry, onRestart }: WorldScreenProps) {
  const world = useWorld(link, entry);
  const { playback, lesson } = world === null || world instanceof Error ? {} : world;
  useEffect(
    () => lesson && playback && keepOverReload(() => addressOf(link, playback)),
    [link, playback],
  );
  const title = entry
    ? t(`Lesson ${link.lesson} of ${course.length}`, `第 ${link.lesson} 课，共 ${course.length} 课`)
    : t('Free mode', '自由模式');
  return (
    <Workbench
      title={title}
      link={playback && (() => addressOf(link, playback))}
      tools={
        <Button look="quiet" icon="changes" onClick={onRestart}>
          {t('Start again', '重新开始')}
        </Button>
      }
      guide={
        entry ? (
          playback && lesson && <LessonPanel entry={entry} lesson={lesson} playback={playback} />
        ) : (
          <FreeGuide {...link} />
        )
      }
      stage={
        <>
          {world === null && <div class="progress" />}
          {world instanceof Error && (
            <Ended reason={failureText(world.message)} onRestart={onRestart} />
          )}
          {link.version !== null && link.version !== version && (
            <Notice tone="warning">
              {t(
                `This link is from version ${link.version}. In ${version}, its actions may have other effects.`,
                `这个链接来自版本 ${link.version}。在 ${version} 中，同样的操作可能有不同的结果。`,
              )}
            </Notice>
          )}
          {playback && <EndOfWorld playback={playback} onRestart={onRestart} />}
          {playback && <EditableStage playback={playback} />}
        </>
      }
      timeline={
        playback && (
          <Timeline playback={playback}>
            <Futures playback={playback} />
          </Timeline>
        )
      }
      panels={playback && <Panels playback={playback} />}
    />
  );
}

function addressOf(link: SharedLink, { player }: Playback): string | null {
  return encodeLink(location.href, {
    ...link,
    version,
    language: language.value,
    history: player.history,
  });
}

/** Appears when the world has failed or reached a limit. */
function EndOfWorld({ playback, onRestart }: { playback: Playback; onRestart: () => void }) {
  const { recording } = useStore(playback.calmFrame);
  const failure = useStore(playback.failure);
  if (failure === null && recording.limit === null) return null;
  const full = t(
    'The recording is full. You can still go back in it.',
    '记录已满，但仍然可以回看。',
  );
  return <Ended reason={failure === null ? full : failureText(failure)} onRestart={onRestart} />;
}

function Ended({ reason, onRestart }: { reason: string; onRestart: () => void }) {
  return (
    <Notice
      tone="warning"
      isAlert
      action={<Button onClick={onRestart}>{t('Start again', '重新开始')}</Button>}
    >
      {reason}
    </Notice>
  );
}

function failureText(message: string): string {
  return t(message, `模拟已停止，请重新开始。（${message}）`);
}

/** The text beside the stage: the messages, the data of one member, and the shell of one client. */
function Panels({ playback }: { playback: Playback }) {
  return (
    <>
      <MessagePanel playback={playback} />
      <MemberPanel playback={playback} />
      <ShellPanel playback={playback} />
    </>
  );
}
