import { Icon } from '@meerkat/console/shared';
import { course } from '../lessons/course/course.ts';
import type { CourseEntry } from '../lessons/lesson.ts';
import { say, t } from './base/language.ts';

/** Links to the lessons and to the screens that follow them. */
export function ScreenList({ current }: { current?: CourseEntry | undefined }) {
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

/** Links to all lessons, in three parts. */
function LessonList({ current }: { current?: CourseEntry | undefined }) {
  const parts = [
    { title: t('Data and clients', '数据与客户端'), from: 0, to: 4 },
    { title: t('Inside the ensemble', '集群内部'), from: 4, to: 10 },
    { title: t('Applications', '典型应用'), from: 10, to: course.length },
  ];
  return (
    <div class="lesson-list">
      {parts.map(({ title, from, to }) => (
        <div key={from}>
          <h3>{title}</h3>
          <ol>
            {course.slice(from, to).map((lesson, index) => (
              <li key={lesson} class={lesson === current ? 'info' : 'neutral'}>
                <a href={`#lesson=${from + index + 1}`} aria-current={lesson === current}>
                  <span class="lesson-number">{from + index + 1}</span> {say(lesson.title)}
                </a>
              </li>
            ))}
          </ol>
        </div>
      ))}
    </div>
  );
}
