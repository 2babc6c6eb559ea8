import { useStore } from '@meerkat/console/shared';
import { useMemo } from 'preact/hooks';
import type { ClientState, OutputLine } from '../../recording/states.ts';
import { t } from '../base/language.ts';
import type { Playback } from '../base/playback.ts';
import { stateText } from '../base/state-texts.ts';
import { selectedClient } from '../base/view.ts';
import { CommandLine } from './command-line.tsx';
import { completePath } from './completion.ts';
import { Pane } from './pane.tsx';

/** The terminal of the selected client. A world without clients has none. */
export function ShellPanel({ playback }: { playback: Playback }) {
  const { clients, outputs, trees } = useStore(playback.calmFrame).moment;
  const isPlaying = useStore(playback.isPlaying);
  const name = useStore(selectedClient);
  const client = clients.find((one) => one.name === name) ?? clients[0];
  if (client === undefined) return null;
  const title = t('Shell', '命令行');
  return (
    <section class="panel shell-panel" aria-label={title}>
      <header>
        <h2>{title}</h2>
        <select
          aria-label={t('Show the shell of', '显示哪个客户端的命令行')}
          value={client.name}
          onChange={({ currentTarget }) => selectedClient.set(currentTarget.value)}
        >
          {clients.map((one) => (
            <option key={one.name}>{one.name}</option>
          ))}
        </select>
      </header>
      <Pane label={t('Output', '输出')} followsEnd>
        <Output lines={outputs.get(client.name)} />
      </Pane>
      <CommandLine
        {...promptOf(client, isPlaying)}
        complete={(line) => completePath(line, trees.get(client.memberId ?? 0)?.keys() ?? [])}
        onEnter={(line) => playback.act({ type: 'input', node: client.name, line })}
      />
    </section>
  );
}

function Output({ lines }: { lines: readonly OutputLine[] | undefined }) {
  return useMemo(
    () => (
      <pre class="shell-output" lang="en">
        {lines?.map(({ stream, text }, index) => (
          <samp key={index} data-stream={stream}>{`${text}\n`}</samp>
        ))}
      </pre>
    ),
    [lines],
  );
}

/** The placeholder says why there is no prompt. */
function promptOf({ status, program, report }: ClientState, isPlaying: boolean) {
  if (status !== 'running') return { prompt: '', placeholder: stateText(status) };
  if (program !== 'shell') return { prompt: '> ', placeholder: '' };
  if (report !== null)
    return {
      prompt: String(report.values?.text),
      placeholder: t('Type here: ls /', '在此输入：ls /'),
    };
  const placeholder = isPlaying
    ? t('Waiting for the reply…', '等待响应…')
    : t('Press Play or Next event for the reply', '点击“播放”或“下一事件”以得到响应');
  return { prompt: '', placeholder };
}
