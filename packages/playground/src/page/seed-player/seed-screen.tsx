import { Notice } from '@meerkat/console/shared';
import type { ComponentChildren } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { decodeSeedLink, type SeedLink } from '../../seeds/seed-link.ts';
import { commandOf, type SeedReply, type SeedRun, workerNameOf } from '../../seeds/seed-run.ts';
import { formatDuration } from '../base/format.ts';
import { t } from '../base/language.ts';
import { Workbench } from '../frame/workbench.tsx';
import { FaultLab } from './fault-lab.tsx';
import { SeedPlayer } from './seed-player.tsx';

/** Runs and shows the seed in the address. Without a seed, it shows the fault lab. */
export function SeedScreen() {
  const [fragment] = useState(location.hash);
  const [opened, setOpened] = useState<SeedRun | null>(null);
  if (opened !== null) return <SeedPlayer run={opened} link={null} />;
  if (!new URLSearchParams(fragment.slice(1)).has('seed')) {
    const open = (run: SeedRun) => {
      // With an entry of its own in the history, Back returns from the file to the lab.
      history.pushState(null, '', '#lab');
      setOpened(run);
    };
    return <FaultLab onOpen={open} />;
  }
  const link = decodeSeedLink(fragment);
  if (link !== null) return <RunningSeed link={link} />;
  return (
    <Sheet>
      <Notice tone="critical" isAlert>
        {t(
          'This link is damaged. Check that it was copied completely.',
          '链接已损坏，请检查是否复制完整。',
        )}
      </Notice>
    </Sheet>
  );
}

function RunningSeed({ link }: { link: SeedLink }) {
  const { options } = link;
  const [reply, setReply] = useState<SeedReply>({ simulatedMs: 0 });
  useEffect(() => {
    // The name of the worker selects the fault.
    const worker = new Worker(`${workerNameOf(options)}.js`, {
      type: 'module',
      name: options.fault ?? '',
    });
    worker.onmessage = ({ data }: MessageEvent<SeedReply>) => {
      if (!('simulatedMs' in data)) worker.terminate();
      setReply(data);
    };
    worker.onerror = (event) => {
      event.preventDefault();
      setReply({ error: missingScript(link) });
    };
    worker.postMessage(options);
    return () => worker.terminate();
  }, []);
  if ('run' in reply) return <SeedPlayer run={reply.run} link={link} />;
  if ('error' in reply) {
    return (
      <Sheet>
        <Notice tone="critical" isAlert>
          {reply.error}
        </Notice>
      </Sheet>
    );
  }
  const time = formatDuration(reply.simulatedMs - (reply.simulatedMs % 1000));
  return (
    <Sheet>
      <progress aria-label={t('Simulation', '模拟')} />
      <p class="muted">
        {t(
          `Running seed ${options.seed}: ${time} simulated.`,
          `正在运行种子 ${options.seed}：已模拟 ${time}。`,
        )}
      </p>
    </Sheet>
  );
}

function Sheet({ children }: { children: ComponentChildren }) {
  const title = t('Seed player', '种子播放器');
  const guide = (
    <div class="seed-wait">
      <h1>{title}</h1>
      {children}
      <a href="#lab">{t('Go to the fault lab', '前往故障实验室')}</a>
    </div>
  );
  return <Workbench title={title} guide={guide} />;
}

function missingScript({ options }: SeedLink): string {
  const command = `${commandOf(options)} --open`;
  return t(
    `Cannot load this simulation: the server is gone, or the fault is not one of the lab. Reload the page, or run in the repository: ${command}`,
    `无法加载这个模拟：服务器不可用，或实验室里没有这个故障。请刷新页面，或在代码仓库中运行：${command}`,
  );
}
