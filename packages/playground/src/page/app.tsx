import { Notice } from '@meerkat/console/shared';
import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { course } from '../lessons/course/course.ts';
import { decodeLink } from '../playback/share-link.ts';
import { t } from './base/language.ts';
import { Contents } from './frame/top-bar.tsx';
import { Workbench } from './frame/workbench.tsx';
import { takeFragment } from './reload.ts';
import { ScreenList } from './screen-list.tsx';
import { WorldScreen } from './world-screen.tsx';

/** The screen that the address names: a lesson, a seed, the fault lab, or else the free mode. */
export function App() {
  const [fragment] = useState(takeFragment);
  const fields = new URLSearchParams(fragment);
  return (
    <Contents.Provider value={<ScreenList current={course[Number(fields.get('lesson')) - 1]} />}>
      {fields.has('seed') || fields.has('lab') ? <Seeds /> : <LinkedWorld fragment={fragment} />}
    </Contents.Provider>
  );
}

function LinkedWorld({ fragment }: { fragment: string }) {
  const [link, setLink] = useState(() => decodeLink(fragment));
  const entry = course[Number(link?.lesson) - 1];
  if (link === null || (link.lesson !== null && entry === undefined)) {
    return (
      <DeadEnd
        reason={t(
          'The link is damaged or incomplete. Copy all of it again, or choose a lesson.',
          '链接已损坏或不完整。请重新完整复制，或选择一节课。',
        )}
      />
    );
  }
  const restart = () => setLink({ ...link, version: null, history: { actions: [], timeMs: 0 } });
  return <WorldScreen link={link} entry={entry} onRestart={restart} />;
}

/** Lessons do not need the code of the seed player, so it is loaded on demand. */
function Seeds() {
  const [{ Screen }, setLoaded] = useState<{ Screen?: () => VNode }>({});
  useEffect(() => {
    import('./seed-player/seed-screen.tsx').then(
      ({ SeedScreen }) => setLoaded({ Screen: SeedScreen }),
      () => setLoaded({ Screen: NotLoaded }),
    );
  }, []);
  return Screen ? <Screen /> : null;
}

function NotLoaded() {
  return (
    <DeadEnd
      reason={t(
        'A part of the page has not loaded. Reload the page.',
        '页面的一部分未能加载，请刷新页面。',
      )}
    />
  );
}

function DeadEnd({ reason }: { reason: string }) {
  const guide = (
    <div class="stack">
      <h1>{t('Cannot open this link', '无法打开这个链接')}</h1>
      <Notice tone="warning">{reason}</Notice>
      <ScreenList />
    </div>
  );
  return <Workbench title={t('All lessons', '全部课程')} guide={guide} />;
}
