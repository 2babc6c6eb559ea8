import { Button, Icon, Notice } from '@meerkat/console/shared';
import { useRef, useState } from 'preact/hooks';
import { type Experiment, experiments, optionsOf } from '../../seeds/lab.ts';
import { readSeedFile } from '../../seeds/seed-file.ts';
import { encodeSeedLink } from '../../seeds/seed-link.ts';
import type { SeedRun } from '../../seeds/seed-run.ts';
import { say, t } from '../base/language.ts';
import { Workbench } from '../frame/workbench.tsx';

/** The deliberate faults to choose from, and the ways to open any other run. */
export function FaultLab({ onOpen }: { onOpen: (run: SeedRun) => void }) {
  const title = t('Fault lab', '故障实验室');
  const guide = (
    <div class="lab">
      <header>
        <h1>{title}</h1>
        <p>
          {t(
            'Every rule of ZooKeeper protects a promise. Each experiment removes one rule from the real engine, and runs three members until a checker finds a broken promise. Can you guess which?',
            'ZooKeeper 的每条规则都守护着一个承诺。每个实验从真实引擎中去掉一条规则，让三个成员一直运行，直到检查器发现承诺被打破。你能猜到是哪一个吗？',
          )}
        </p>
      </header>
      <ul>
        {experiments.map((experiment) => (
          <ExperimentCard key={experiment.fault} {...experiment} />
        ))}
      </ul>
      <OtherRuns onOpen={onOpen} />
    </div>
  );
  return <Workbench title={title} guide={guide} />;
}

function ExperimentCard(experiment: Experiment) {
  const title = say(experiment.title);
  return (
    <li class="card">
      <h2>{title}</h2>
      <p>{say(experiment.change)}</p>
      <a
        class="button"
        href={encodeSeedLink({ options: optionsOf(experiment) })}
        aria-label={t(`Run: ${title}`, `运行：${title}`)}
      >
        <Icon name="play" />
        {t('Run', '运行')}
      </a>
    </li>
  );
}

function OtherRuns({ onOpen }: { onOpen: (run: SeedRun) => void }) {
  const [seed, setSeed] = useState('7');
  const [refusedName, setRefusedName] = useState<string | null>(null);
  const chooser = useRef<HTMLInputElement>(null);
  const play = (event: Event) => {
    event.preventDefault();
    location.hash = encodeSeedLink({ options: { seed: Number(seed) } });
  };
  const open = async (file: File | undefined) => {
    if (file === undefined) return;
    const run = await readSeedFile(file);
    if (run === null) setRefusedName(file.name);
    else onOpen(run);
  };
  return (
    <section>
      <h2>{t('Try to break the unchanged engine', '挑战未经改动的引擎')}</h2>
      <p>
        {t(
          'A seed is a number that decides everything in a run: members, requests, crashes, partitions and damaged disks. Meerkat is tested this way.',
          '种子是一个数字，它决定一次运行中的一切：成员、请求、宕机、网络分区和磁盘损坏。Meerkat 就是这样测试的。',
        )}
      </p>
      <form class="controls" onSubmit={play}>
        <input
          type="number"
          required
          min={0}
          aria-label={t('Seed', '种子')}
          value={seed}
          onInput={({ currentTarget }) => setSeed(currentTarget.value)}
        />
        <Button icon="play">{t('Run this seed', '运行这个种子')}</Button>
        <Button look="quiet" icon="upload" onClick={() => chooser.current?.click()}>
          {t('Open a saved run', '打开保存的运行记录')}
        </Button>
        <input
          ref={chooser}
          hidden
          type="file"
          accept=".gz"
          onChange={({ currentTarget }) => void open(currentTarget.files?.[0])}
        />
      </form>
      {refusedName !== null && (
        <Notice tone="critical" isAlert>
          {t(
            `Cannot open ${refusedName}: it is damaged, too large, or has another format. Choose a file that the seed player has saved.`,
            `无法打开 ${refusedName}：文件已损坏、过大或格式不符。请选择种子播放器保存的文件。`,
          )}
        </Notice>
      )}
    </section>
  );
}
