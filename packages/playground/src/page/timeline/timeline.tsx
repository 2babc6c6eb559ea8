import { Switch, useStore } from '@meerkat/console/shared';
import type { ComponentChildren } from 'preact';
import { t } from '../base/language.ts';
import type { Playback } from '../base/playback.ts';
import { showsClients, showsPings } from '../base/view.ts';
import { Lanes } from './lanes.tsx';
import { Transport } from './transport.tsx';

/** The controls of time, and a lane for each member. `children` are further controls. */
export function Timeline(props: { playback: Playback; children?: ComponentChildren }) {
  const clients = useStore(showsClients);
  const pings = useStore(showsPings);
  return (
    <section class="timeline" aria-label={t('Timeline', '时间线')}>
      <Transport playback={props.playback} />
      <Lanes playback={props.playback}>
        {props.children}
        <fieldset class="shown-messages" aria-label={t('Shown messages', '显示的消息')}>
          <Switch
            label={t('Clients', '客户端')}
            isOn={clients}
            onChange={(isOn) => showsClients.set(isOn)}
          />
          <Switch
            label={t('Pings', '心跳')}
            isOn={pings}
            onChange={(isOn) => showsPings.set(isOn)}
          />
        </fieldset>
      </Lanes>
    </section>
  );
}
