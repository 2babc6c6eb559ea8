import type { ComponentChildren } from 'preact';
import { useNow } from '../base/clock.ts';
import type { Query } from '../data/use-query.ts';
import { formatSpan } from '../language/format.ts';
import { t } from '../language/translate.ts';
import { Failure } from './failure.tsx';
import { Icon } from './icon.tsx';

/** Shows the state of a query: a placeholder, a failure, or its data, in grey when outdated. */
export function Loaded<T>(props: { query: Query<T>; children: (data: T) => ComponentChildren }) {
  const { data, error, receivedMs, staleAtMs } = props.query;
  const nowMs = useNow();
  if (data === undefined) {
    return error ? <Failure error={error} /> : <div class="placeholder" aria-busy="true" />;
  }
  const isStale = nowMs > staleAtMs;
  return (
    <div class={isStale ? 'loaded stale' : 'loaded'}>
      {isStale && (
        <p class="stale-note">
          <Icon name="clock" />
          {t('Not updated for {span}', { span: formatSpan(nowMs - receivedMs) })}
        </p>
      )}
      {props.children(data)}
    </div>
  );
}
