import type { Contender, Lock } from '@meerkat/api';
import { contenderText, elapsedText, lockWarnings, sessionStateText } from '@meerkat/api/text';
import { linkTo } from '../base/route.ts';
import { formatSpan } from '../language/format.ts';
import { language, t } from '../language/translate.ts';
import { CopyButton } from '../widgets/copy-button.tsx';
import { Icon } from '../widgets/icon.tsx';
import { Badge, Meter, Notice } from '../widgets/status.tsx';
import { SessionLink, Time } from '../widgets/values.tsx';

/** The holders of a lock and then its waiters, each with a bar for its time. */
export function Queue({ lock, nowMs }: { lock: Lock; nowMs: number }) {
  const contenders = [...lock.holders, ...lock.waiters];
  const longestMs = Math.max(1, ...contenders.map(({ sinceMs }) => nowMs - sinceMs));
  const count = lock.holderCount + lock.waiterCount - contenders.length;
  return (
    <div class="stack">
      {lockWarnings(lock, language.value).map((text) => (
        <Notice key={text} tone="warning">
          {text}
        </Notice>
      ))}
      <ol class="queue" aria-label={t('Queue')}>
        {contenders.map((contender, index) => (
          <Place
            key={contender.path}
            contender={contender}
            place={Math.max(0, index + 1 - lock.holders.length)}
            elapsedMs={nowMs - contender.sinceMs}
            longestMs={longestMs}
          />
        ))}
      </ol>
      {count > 0 && <small>{t('and {count} more', { count })}</small>}
    </div>
  );
}

interface PlaceProps {
  contender: Contender;
  /** The position among the waiters, from 1; 0 for a holder. */
  place: number;
  elapsedMs: number;
  longestMs: number;
}

function Place({ contender, place, elapsedMs, longestMs }: PlaceProps) {
  const { mode, token, path } = contender;
  const span = formatSpan(elapsedMs);
  const held = contender.isSinceExact
    ? t('Holding for {span}', { span })
    : t('Holding for at most {span}', { span });
  return (
    <li class={place === 0 ? 'holder' : undefined}>
      <span class="place">{place === 0 ? <Icon name="locks" /> : place}</span>
      <div>
        <strong>{contenderText(contender)}</strong>{' '}
        {mode === 'read' && <Badge>{t('reader')}</Badge>}
        {mode === 'write' && <Badge>{t('writer')}</Badge>}
        <small>{liveness(contender)}</small>
      </div>
      <div class="bar">
        <div class="controls apart">
          {place === 0 ? held : t('Waiting for {span}', { span })}
          <small>
            <Time ms={contender.sinceMs} />
          </small>
        </div>
        <Meter share={elapsedMs / longestMs} tone={place === 0 ? 'ok' : 'warning'} />
      </div>
      <div>
        <small>{t('Session')}</small>
        <SessionLink id={contender.session} />
      </div>
      <div class="inline">
        <div>
          <small>{t('Fencing token')}</small>
          <a class="id" href={linkTo('tree', { path, tab: 'stat' })}>
            {token}
          </a>
        </div>
        <CopyButton text={token} label={t('Copy the fencing token')} />
      </div>
    </li>
  );
}

function liveness({ state, silentMs, timeoutMs }: Contender): string {
  const heard =
    silentMs === null
      ? sessionStateText(state, language.value)
      : t('last heard {span} ago', { span: elapsedText(silentMs, language.value) });
  return timeoutMs === null
    ? heard
    : `${heard} · ${t('timeout {span}', { span: formatSpan(timeoutMs) })}`;
}
