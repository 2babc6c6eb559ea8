import { Button, Choice, useStore } from '@meerkat/console/shared';
import { t } from '../base/language.ts';
import type { Playback } from '../base/playback.ts';

/** Starts another future from a past moment, and switches between the futures. */
export function Futures({ playback }: { playback: Playback }) {
  useStore(playback.calmFrame);
  const { player } = playback;
  const select = (id: string) => {
    playback.pause();
    playback.run(() => player.selectFuture(Number(id)));
  };
  return (
    <>
      <Button
        icon="branch"
        label={t(
          'Go back in time, then try something else. The old future is kept.',
          '回到过去，尝试别的做法。原来的未来会保留。',
        )}
        disabled={!player.isInPast}
        onClick={() => playback.run(() => player.continueFromHere())}
      >
        {t('Continue from here', '从这里继续')}
      </Button>
      {player.futures.length > 1 && (
        <Choice
          label={t('Futures', '未来')}
          value={String(player.future.id)}
          options={player.futures.map(({ id }) => [String(id), t(`Future ${id}`, `未来 ${id}`)])}
          onChange={select}
        />
      )}
    </>
  );
}
