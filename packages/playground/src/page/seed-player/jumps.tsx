import { Button, useShortcuts, useStore } from '@meerkat/console/shared';
import { useMemo } from 'preact/hooks';
import type { RecordedEvent } from '../../recording/events.ts';
import { zxidText } from '../../recording/names.ts';
import { historyOf } from '../../seeds/evidence.ts';
import { faultsOf, neighbours, roleChangesOf } from '../../seeds/navigation.ts';
import { t } from '../base/language.ts';
import { selectedEvent } from '../base/view.ts';
import type { Inspection } from './inspection.ts';

/** Buttons and keys that move between faults, changes of roles, and the messages of one zxid. */
export function Jumps({ inspection }: { inspection: Inspection }) {
  const { recording, subjects } = inspection;
  const selected = useStore(selectedEvent);
  const selectedZxid = selected?.kind === 'message' ? selected.zxid : undefined;
  const zxid = selectedZxid ?? subjects.find((subject) => typeof subject === 'number');
  const faults = useMemo(() => faultsOf(recording), []);
  const roleChanges = useMemo(() => roleChangesOf(recording), []);
  const messages = useMemo(() => (zxid === undefined ? [] : historyOf(recording, zxid)), [zxid]);
  const change = zxid === undefined ? t('a zxid', '某个 zxid') : zxidText(zxid);
  return (
    <section>
      <h2>{t('Jump to', '跳转')}</h2>
      <ul class="jumps">
        <Jump inspection={inspection} letter="f" stops={faults} name={t('fault', '故障')} />
        <Jump
          inspection={inspection}
          letter="r"
          stops={roleChanges}
          name={t('role change', '角色变化')}
        />
        <Jump
          inspection={inspection}
          letter="z"
          stops={messages}
          name={t(`message of ${change}`, `${change} 的消息`)}
        />
      </ul>
    </section>
  );
}

interface JumpProps {
  inspection: Inspection;
  /** The key for the next stop. With Shift, it is the key for the previous one. */
  letter: string;
  stops: readonly RecordedEvent[];
  name: string;
}

function Jump({ inspection, letter, stops, name }: JumpProps) {
  const { recording, playback } = inspection;
  const around = () => neighbours(recording, stops, playback.frame.value.moment);
  const back = () => inspection.goTo(around().previous);
  const forward = () => inspection.goTo(around().next);
  useShortcuts({ [letter]: forward, [letter.toUpperCase()]: back });
  const disabled = stops.length === 0;
  return (
    <li>
      <kbd>{letter}</kbd>
      <p>{name}</p>
      <Button
        look="quiet"
        icon="previous"
        label={t(`Previous ${name}`, `上一个：${name}`)}
        disabled={disabled}
        onClick={back}
      />
      <Button
        look="quiet"
        icon="next"
        label={t(`Next ${name}`, `下一个：${name}`)}
        disabled={disabled}
        onClick={forward}
      />
    </li>
  );
}
