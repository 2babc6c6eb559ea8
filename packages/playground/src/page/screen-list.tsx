import { Icon } from '@meerkat/console/shared';
import type { Lesson } from '../lessons/lesson.ts';
import { t } from './base/language.ts';
import { LessonList } from './lesson/lesson-list.tsx';

/** Links to the lessons and to the screens that follow them. */
export function ScreenList({ current }: { current?: Lesson | undefined }) {
  const screens = [
    ['#free', 'member', t('Free mode', '自由模式')],
    ['#lab', 'power', t('Fault lab', '故障实验室')],
    ['#seed=1', 'changes', t('Seed player', '种子回放')],
  ] as const;
  return (
    <>
      <LessonList current={current} />
      <div class="controls screen-links">
        {screens.map(([href, icon, text]) => (
          <a key={href} class="button" href={href}>
            <Icon name={icon} />
            {text}
          </a>
        ))}
      </div>
    </>
  );
}
