import type { ComponentChildren } from 'preact';
import { t } from '../base/language.ts';
import { TopBar, type TopBarProps } from './top-bar.tsx';

interface WorkbenchProps extends TopBarProps {
  /** The text on the left, with the `h1`. Without a stage it has the whole page. */
  guide: ComponentChildren;
  stage?: ComponentChildren;
  timeline?: ComponentChildren;
  panels?: ComponentChildren;
}

/** The frame of every screen. In a narrow window, the picture comes first, then the texts. */
export function Workbench({ guide, stage, timeline, panels, ...bar }: WorkbenchProps) {
  return (
    <>
      <TopBar {...bar} />
      {stage === undefined ? (
        <main class="sheet">{guide}</main>
      ) : (
        <main class="workbench">
          <section class="workbench-guide" aria-label={t('Guide', '指引')}>
            {guide}
          </section>
          <div class="workbench-centre">
            {stage}
            {timeline}
          </div>
          <div class="workbench-panels">{panels}</div>
        </main>
      )}
    </>
  );
}
