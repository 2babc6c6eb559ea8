import { Button, Icon, useShortcuts, useStore } from '@meerkat/console/shared';
import { type Speed, speeds } from '../../playback/speeds.ts';
import { formatTime } from '../base/format.ts';
import { t } from '../base/language.ts';
import type { Playback } from '../base/playback.ts';

/** Play, pause, steps, the speed and the clock. */
export function Transport({ playback }: { playback: Playback }) {
  const isPlaying = useStore(playback.isPlaying);
  const speed = useStore(playback.speed);
  const toggle = () => (isPlaying ? playback.pause() : playback.play());
  const back = () => playback.step(-1);
  const forward = () => playback.step(1);
  useShortcuts({ k: toggle, ',': back, '.': forward });
  const offered = speeds.includes(speed) ? speeds : [...speeds, speed];
  return (
    <div class="controls transport">
      <Button icon="previous" label={t('Previous event', '上一事件')} onClick={back} />
      <Button look="primary" icon={isPlaying ? 'pause' : 'play'} onClick={toggle}>
        {isPlaying ? t('Pause', '暂停') : t('Play', '播放')}
      </Button>
      <Button onClick={forward}>
        {t('Next event', '下一事件')}
        <Icon name="next" />
      </Button>
      <select
        aria-label={t('Speed', '速度')}
        title={t(
          'Automatic runs until something happens, then shows it slowly',
          '自动：一直运行到有事发生，再慢速演示',
        )}
        value={String(speed)}
        onChange={(event) =>
          playback.speed.set(offered[event.currentTarget.selectedIndex] ?? speed)
        }
      >
        {offered.map((one) => (
          <option key={one} value={String(one)}>
            {speedText(one)}
          </option>
        ))}
      </select>
      <Clock playback={playback} />
    </div>
  );
}

function Clock({ playback }: { playback: Playback }) {
  const { moment } = useStore(playback.calmFrame);
  const isPlaying = useStore(playback.isPlaying);
  const isBusy = useStore(playback.isBusy);
  return (
    <span
      class="clock"
      role="timer"
      aria-label={t('Simulated time', '模拟时间')}
      aria-busy={isPlaying || isBusy}
    >
      {formatTime(moment.timeMs)}
    </span>
  );
}

function speedText(speed: Speed): string {
  if (speed === 'auto') return t('Automatic', '自动变速');
  const factor = speed < 1 ? `1/${Math.round(1 / speed)}` : speed;
  return t(`${factor}× speed`, `${factor} 倍速`);
}
