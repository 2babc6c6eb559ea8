import { Button, Notice, Status } from '@meerkat/console/shared';
import { seedLimits } from '../../seeds/limits.ts';
import { formatTime } from '../base/format.ts';
import { say, t } from '../base/language.ts';
import type { Inspection } from './inspection.ts';

/** The result of the checkers. */
export function RunResult({ inspection }: { inspection: Inspection }) {
  const { run, experiment } = inspection;
  if (run.violation === null) {
    return <Notice tone="ok">{t('All promises were kept.', '所有承诺都得到了遵守。')}</Notice>;
  }
  const title = t('Broken promise', '被打破的承诺');
  const time = formatTime(run.endMs);
  const isShort = run.violation.detail.length <= seedLimits.openReportLengthMax;
  return (
    <section class="run-result critical" aria-label={title}>
      <div class="controls apart">
        <Status tone="critical">{title}</Status>
        <Button
          label={t(`Go to ${time}`, `跳到 ${time}`)}
          onClick={() => inspection.goTo(run.events.at(-1))}
        >
          {time}
        </Button>
      </div>
      <h2>{experiment ? say(experiment.promise) : <span lang="en">{run.violation.rule}</span>}</h2>
      {experiment && <p>{say(experiment.harm)}</p>}
      <details open={experiment === undefined && isShort}>
        <summary>{t('Report of the checker', '检查器的报告')}</summary>
        <code lang="en">{run.violation.detail}</code>
      </details>
    </section>
  );
}
