import { useServerNow } from '../base/clock.ts';
import { route, setParameters } from '../base/navigation.ts';
import { normalisePath } from '../base/paths.ts';
import { useChangeCount } from '../data/use-change-count.ts';
import { t } from '../language/translate.ts';
import { Button, Switch } from '../widgets/buttons.tsx';
import { Filter } from '../widgets/fields.tsx';
import { ScreenHeading } from '../widgets/layout.tsx';
import { ChangeList, operations } from './change-list.tsx';

/** The changes in the transaction log, by subtree, operation, client and time. */
export function ChangesScreen() {
  const { path: typed, only, user, client, from, to, live, open } = route.value.parameters;
  const path = typed && normalisePath(typed);
  // An open change would move away while the user reads it.
  const version = useChangeCount(live && !open ? (path ?? '/') : undefined);
  const byClient = client?.startsWith('0x') ? { session: client } : { address: client };
  return (
    <>
      <ScreenHeading
        title={t('Changes')}
        note={t('The writes of all clients from the transaction log, newest first.')}
        actions={
          <>
            <LastMinute />
            <Switch
              label={live && open ? t('Live (paused)') : t('Live')}
              isOn={Boolean(live)}
              onChange={(isOn) => setParameters({ live: isOn, page: undefined, open: undefined })}
            />
          </>
        }
      />
      <div class="stack">
        <div class="controls">
          <Filter label={t('Subtree')} parameter="path" />
          <select
            aria-label={t('Operation')}
            value={only ?? ''}
            onChange={(event) =>
              setParameters({ only: event.currentTarget.value, page: undefined, open: undefined })
            }
          >
            <option value="">{t('All operations')}</option>
            {Object.entries(operations).map(([type, { text }]) => (
              <option key={type} value={type}>
                {t(text)}
              </option>
            ))}
          </select>
          <Filter label={t('User')} parameter="user" />
          <Filter label={t('Session id or address')} parameter="client" />
          <Bound label={t('From')} parameter="from" />
          <Bound label={t('To')} parameter="to" />
        </div>
        <ChangeList filter={{ path, only, user, from, to, ...byClient }} version={version} />
      </div>
    </>
  );
}

/** Sets the bounds by the clock of the server, which has given the changes their times. */
function LastMinute() {
  const from = Math.round(useServerNow()) - 60_000;
  const set = () => setParameters({ from, to: undefined, page: undefined, open: undefined });
  return <Button onClick={set}>{t('Last minute')}</Button>;
}

/**
 * A bound in local time. The URL has it in ms, so that a link means the same in every time zone.
 */
function Bound({ label, parameter }: { label: string; parameter: string }) {
  const value = route.value.parameters[parameter];
  const set = (next: number | undefined) =>
    setParameters({ [parameter]: next, page: undefined, open: undefined });
  if (value?.startsWith('0x'))
    return (
      <Button icon="close" onClick={() => set(undefined)}>
        {label} {value}
      </Button>
    );
  // The Swedish format is that of ISO 8601.
  const local =
    value && new Date(Number(value)).toLocaleString('sv').replace(' ', 'T').slice(0, 16);
  return (
    <label class="inline bound">
      {label}
      <input
        type="datetime-local"
        value={local ?? ''}
        onChange={(event) => set(Date.parse(event.currentTarget.value) || undefined)}
      />
    </label>
  );
}
