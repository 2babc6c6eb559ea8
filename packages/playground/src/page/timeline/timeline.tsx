import type { ComponentChildren } from 'preact';
import { t } from '../base/language.ts';
import type { Playback } from '../base/playback.ts';
import { Lanes } from './lanes.tsx';
import { Transport } from './transport.tsx';

/** The controls of time, and a lane for each member. `children` are further controls. */
export function Timeline(props: { playback: Playback; children?: ComponentChildren }) {
  return (
    <section class="timeline" aria-label={t('Timeline', '时间线')}>
      <Transport playback={props.playback} />
      <Lanes playback={props.playback}>{props.children}</Lanes>
    </section>
  );
}
