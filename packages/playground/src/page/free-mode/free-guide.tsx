import { Choice, Icon } from '@meerkat/console/shared';
import { limits } from '../../recording/limits.ts';
import { t } from '../base/language.ts';
import { Legend } from '../frame/legend.tsx';

/** The first text that a visitor reads: the way to the lessons, and things to try without them. */
export function FreeGuide({ voters, observers }: { voters: number; observers: number }) {
  const ideas = [
    [
      'power',
      t(
        'Click the leader and kill it. Which member takes over?',
        '点击 Leader 并终止它。谁会接任？',
      ),
    ],
    [
      'edit',
      t(
        'Click zkCli and write. Follow the change to every disk.',
        '点击 zkCli 并写入，看变更如何到达每块磁盘。',
      ),
    ],
    [
      'cut',
      t(
        'Drag a line between the members to split the network.',
        '在成员之间拖出一条线，制造网络分区。',
      ),
    ],
    [
      'branch',
      t('Drag the timeline back, and try another future.', '把时间线拖回过去，尝试另一种未来。'),
    ],
  ] as const;
  return (
    <div class="stack free-guide">
      <h1>{t('See ZooKeeper work', '看见 ZooKeeper 的运行')}</h1>
      <p class="muted">
        {t(
          'These members run the code of the real server, here in your browser. Only the network, the disks and the clock are simulated.',
          '这些成员就在你的浏览器里运行真实的服务器代码，只有网络、磁盘和时钟是模拟的。',
        )}
      </p>
      <a class="button primary" href="#lesson=1">
        {t('Start with lesson 1', '从第 1 课开始')}
        <Icon name="arrow" />
      </a>
      <h2>{t('Or break something', '或者动手搞点破坏')}</h2>
      <ul>
        {ideas.map(([icon, text]) => (
          <li key={icon}>
            <Icon name={icon} />
            {text}
          </li>
        ))}
      </ul>
      <h2>{t('Reading the picture', '看懂这张图')}</h2>
      <Legend />
      <h2>{t('A new ensemble', '新建集群')}</h2>
      <Count
        label={t('Voters', '投票成员')}
        value={voters}
        min={limits.votersMin}
        max={limits.membersMax}
        onChange={(count) => openEnsemble(count, observers)}
      />
      <Count
        label={t('Observers', 'Observer')}
        value={observers}
        min={0}
        max={limits.membersMax - voters}
        onChange={(count) => openEnsemble(voters, count)}
      />
    </div>
  );
}

function Count(props: {
  label: string;
  value: number;
  min: number;
  max: number;
  onChange: (count: number) => void;
}) {
  const { label, min, max } = props;
  const counts = Array.from({ length: max - min + 1 }, (_, index) => String(min + index));
  return (
    <div class="controls apart">
      {label}
      <Choice
        label={label}
        value={String(props.value)}
        options={counts.map((count) => [count, count])}
        onChange={(count) => props.onChange(Number(count))}
      />
    </div>
  );
}

function openEnsemble(voters: number, observers: number): void {
  location.hash = `voters=${voters}&observers=${Math.min(observers, limits.membersMax - voters)}`;
}
