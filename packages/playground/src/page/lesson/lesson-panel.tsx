import { Button, useStore } from '@meerkat/console/shared';
import { useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import { course } from '../../lessons/course/course.ts';
import type { CourseEntry, Lesson } from '../../lessons/lesson.ts';
import { say, t } from '../base/language.ts';
import type { Playback } from '../base/playback.ts';
import { Guide } from './guide.ts';
import { Prose } from './prose.tsx';
import { StepList } from './step-list.tsx';

interface LessonPanelProps {
  entry: CourseEntry;
  lesson: Lesson;
  playback: Playback;
}

/** The text of a lesson, which grows with each finished step, and its buttons. */
export function LessonPanel({ entry, lesson, playback }: LessonPanelProps) {
  const guide = useMemo(() => new Guide(lesson, playback), [lesson, playback]);
  useLayoutEffect(() => guide.start(), [guide]);
  useStore(playback.calmFrame);
  const doneCount = guide.steps.progress.ends.length;
  const stepCount = lesson.steps.length;
  const text = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    const result = text.current?.querySelector<HTMLElement>('.lesson-result');
    text.current?.scrollTo({ top: result?.parentElement?.offsetTop ?? 0 });
  }, [doneCount]);
  return (
    <div class="lesson">
      <h1>{say(entry.title)}</h1>
      <label class="lesson-progress">
        <progress value={doneCount} max={stepCount} />
        {t(`${doneCount} of ${stepCount} steps`, `已完成 ${doneCount}/${stepCount} 步`)}
      </label>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it */}
      <section class="lesson-text" ref={text} tabIndex={0} aria-label={t('Steps', '步骤')}>
        <Prose text={lesson.introduction} />
        <StepList steps={lesson.steps} doneCount={doneCount} />
        {doneCount === stepCount && <Conclusion lesson={lesson} />}
      </section>
      {guide.steps.isOffTrack && (
        <p class="lesson-hint warning">
          {t(
            'The ensemble has taken another course. Explore it, or press Undo to return to the lesson.',
            '集群的走向与本课不同了。可以继续探索，或点击“撤销”回到课程。',
          )}
        </p>
      )}
      <Controls entry={entry} guide={guide} />
    </div>
  );
}

/** The first button stays in place through the lesson, so it keeps the focus. */
function Controls({ entry, guide }: { entry: CourseEntry; guide: Guide }) {
  const { progress, remainingActions } = guide.steps;
  const isFinished = progress.step === undefined;
  const next = course.indexOf(entry) + 2;
  const [hash, leave] =
    next <= course.length
      ? [`#lesson=${next}`, t('Next lesson', '下一课')]
      : ['#lab', t('Open the fault lab', '进入故障实验室')];
  const proceed =
    remainingActions.length > 0 ? t('Do it for me', '替我操作') : t('Continue', '继续');
  return (
    <div class="lesson-controls">
      <Button
        look="primary"
        onClick={() => (isFinished ? location.assign(hash) : guide.showStep())}
      >
        {isFinished ? leave : proceed}
      </Button>
      <Button
        look="quiet"
        label={t('Jump to the result of this step', '直接查看这一步的结果')}
        disabled={isFinished}
        onClick={() => guide.skipStep()}
      >
        {t('Skip', '快进')}
      </Button>
      <Button
        look="quiet"
        label={t('Try the last step again', '重做上一步')}
        disabled={progress.ends.length + progress.taken.length === 0}
        onClick={() => guide.undoStep()}
      >
        {t('Undo', '撤销')}
      </Button>
    </div>
  );
}

function Conclusion({ lesson: { insight, quiz, javaNote } }: { lesson: Lesson }) {
  return (
    <>
      <div class="lesson-insight info">
        <h2>{t('Remember', '要点')}</h2>
        <Prose text={insight} />
      </div>
      {quiz && (
        <div>
          <h2>{t('Test yourself', '想一想')}</h2>
          <Prose text={quiz.question} />
          <details>
            <summary>{t('Answer', '答案')}</summary>
            <Prose text={quiz.answer} />
          </details>
        </div>
      )}
      <div class="muted">
        <h2>{t('Compared with Java’s ZooKeeper', '与 Java 版 ZooKeeper 相比')}</h2>
        <Prose text={javaNote} />
      </div>
    </>
  );
}
