import { isHexId, parseEndpoint, userFilter } from '../base/client-names.ts';
import { useServerNow } from '../base/clock.ts';
import { route, setParameters } from '../base/navigation.ts';
import { normalisePath } from '../base/paths.ts';
import type { Parameters } from '../base/route.ts';
import { useChangeCount } from '../data/use-change-count.ts';
import { t } from '../language/translate.ts';
import { Button, Switch } from '../widgets/buttons.tsx';
import { Filter } from '../widgets/fields.tsx';
import { ScreenHeading } from '../widgets/layout.tsx';
import { Notice } from '../widgets/status.tsx';
import { ChangeList, operations } from './change-list.tsx';

/** The changes in the transaction log, by subtree, operation, client and time. */
export function ChangesScreen() {
  const { path: typed, only, user, client, from, to, live, open } = route.value.parameters;
  const path = typed && normalisePath(typed);
  // An open change would move away while the user reads it.
  const version = useChangeCount(live && !open ? (path ?? '/') : undefined);
  const byClient = clientFilter(client?.trim() ?? '');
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
        {byClient ? (
          <ChangeList
            filter={{ path, only, from, to, ...userFilter(user), ...byClient }}
            version={version}
          />
        ) : (
          <Notice tone="info">
            {t('Type a whole session id or address, as in 0x100a3f20004 or 10.0.3.7.')}
          </Notice>
        )}
      </div>
    </>
  );
}

/** Returns undefined for a text that names no client. The log has no ports. */
function clientFilter(text: string): Parameters | undefined {
  if (text === '' || isHexId(text)) return { session: text.toLowerCase() };
  const endpoint = parseEndpoint(text);
  return endpoint && { address: endpoint.address };
}

/** Sets the bounds by the clock of the server, which has given the changes their times. */
function LastMinute() {
  const from = 1000 * Math.floor(useServerNow() / 1000) - 60_000;
  const set = () => setParameters({ from, to: undefined, page: undefined, open: undefined });
  return <Button onClick={set}>{t('Last minute')}</Button>;
}

/**
 * A bound in local time. The URL has it in ms, so that a link means the same in every time zone.
 * The upper one includes the whole minute or second that it shows.
 */
function Bound({ label, parameter }: { label: string; parameter: 'from' | 'to' }) {
  const value = route.value.parameters[parameter];
  const set = (next: number | undefined) =>
    setParameters({ [parameter]: next, page: undefined, open: undefined });
  if (value?.startsWith('0x'))
    return (
      <Button icon="close" onClick={() => set(undefined)}>
        {label} {value}
      </Button>
    );
  const isEnd = parameter === 'to';
  const stepMs = !value || (Number(value) + Number(isEnd)) % 60_000 === 0 ? 60_000 : 1000;
  // The Swedish format is that of ISO 8601.
  const local = value && new Date(Number(value)).toLocaleString('sv').replace(' ', 'T');
  const choose = (text: string) => set(Date.parse(text) + (isEnd ? stepMs - 1 : 0) || undefined);
  return (
    <label class="inline bound">
      {label}
      <input
        type="datetime-local"
        step={stepMs / 1000}
        value={local?.slice(0, stepMs === 1000 ? 19 : 16) ?? ''}
        onChange={(event) => choose(event.currentTarget.value)}
      />
    </label>
  );
}
