import { Button, Notice, Status } from '@meerkat/console/shared';
import { useLayoutEffect, useState } from 'preact/hooks';
import { seedLimits } from '../../seeds/limits.ts';
import { writeSeedFile } from '../../seeds/seed-file.ts';
import { encodeSeedLink, type SeedLink } from '../../seeds/seed-link.ts';
import type { SeedRun } from '../../seeds/seed-run.ts';
import { formatTime } from '../base/format.ts';
import { language, say, t } from '../base/language.ts';
import { version } from '../base/version.ts';
import { Workbench } from '../frame/workbench.tsx';
import { MemberPanel } from '../panels/member-panel.tsx';
import { MessagePanel } from '../panels/message-panel.tsx';
import { Stage } from '../stage/stage.tsx';
import { Timeline } from '../timeline/timeline.tsx';
import { Inspection } from './inspection.ts';
import { Jumps } from './jumps.tsx';
import { Origin, OtherBuildWarning } from './origin.tsx';
import { SubjectHistory } from './subject-history.tsx';
import { TracePanel } from './trace-panel.tsx';

/** Shows a finished run. `link` is null for a run from a file. */
export function SeedPlayer({ run, link }: { run: SeedRun; link: SeedLink | null }) {
  const [inspection] = useState(() => new Inspection(run, link));
  const { playback, experiment } = inspection;
  useLayoutEffect(() => {
    inspection.open();
    return () => playback.pause();
  }, []);
  const title = t(`Seed ${run.options.seed}`, `种子 ${run.options.seed}`);
  return (
    <Workbench
      title={experiment ? t('Fault lab', '故障实验室') : title}
      link={link === null ? undefined : () => addressOf(inspection)}
      tools={
        <Button look="quiet" icon="download" onClick={() => void save(run)}>
          {t('Save', '保存')}
        </Button>
      }
      guide={
        <div class="seed-guide">
          <header>
            <a href="#lab">{t('All experiments', '全部实验')}</a>
            <h1>{experiment ? say(experiment.title) : title}</h1>
            <p class="muted">{experiment ? say(experiment.change) : summaryOf(inspection)}</p>
          </header>
          <OtherBuildWarning inspection={inspection} />
          <RunResult inspection={inspection} />
          <SubjectHistory inspection={inspection} />
          <Jumps inspection={inspection} />
          <Origin inspection={inspection} />
        </div>
      }
      stage={<Stage playback={playback} />}
      timeline={<Timeline playback={playback} />}
      panels={
        <>
          <TracePanel inspection={inspection} />
          <MessagePanel playback={playback} />
          <MemberPanel playback={playback} />
        </>
      }
    />
  );
}

function summaryOf({ recording }: Inspection): string {
  const members = recording.lanes.size;
  const transactions = recording.eventsOf('transaction').length;
  const faults = recording.eventsOf('notice').filter(({ level }) => level === 'fault').length;
  return t(
    `Members: ${members} · Transactions: ${transactions} · Faults: ${faults}`,
    `${members} 个成员 · ${transactions} 个事务 · ${faults} 次故障`,
  );
}

function addressOf({ run: { options, hash }, playback }: Inspection): string {
  const { timeMs, eventCount } = playback.frame.value.moment;
  const link = { options, hash, version, language: language.value, timeMs, eventCount };
  return new URL(encodeSeedLink(link), location.href).href;
}

async function save(run: SeedRun): Promise<void> {
  const href = URL.createObjectURL(await writeSeedFile(run));
  const download = `seed-${run.options.seed}-${run.hash}.json.gz`;
  Object.assign(document.createElement('a'), { href, download }).click();
  URL.revokeObjectURL(href);
}

/** The result of the checkers. */
function RunResult({ inspection }: { inspection: Inspection }) {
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
