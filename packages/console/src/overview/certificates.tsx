import type { Cluster } from '@meerkat/api';
import { formatSpan } from '../language/format.ts';
import { t } from '../language/translate.ts';
import { Notice } from '../widgets/status.tsx';

/** The servers begin to warn in their logs at the same time. */
const warningMs = 30 * 86_400_000;

/** The first expiry among the certificates of the members; nothing without TLS. */
export function Certificates({ cluster: { members, nowMs } }: { cluster: Cluster }) {
  const endMs = Math.min(...members.map((member) => member.certificateExpiresMs ?? Infinity));
  const name = members.find((member) => member.certificateExpiresMs === endMs)?.name;
  if (name === undefined) return null;
  const [leftMs, date] = [endMs - nowMs, new Date(endMs).toISOString().slice(0, 10)];
  const tone = leftMs <= 0 ? 'critical' : leftMs < warningMs ? 'warning' : 'ok';
  return (
    <Notice tone={tone}>
      {leftMs <= 0
        ? t('A certificate of {name} expired on {date}.', { name, date })
        : t('The first certificate expires on {date}, in {span}.', {
            date,
            span: formatSpan(leftMs),
          })}{' '}
      {tone !== 'ok' &&
        t('Renew those of {name} now, for example with meerkat certificates renew.', { name })}
    </Notice>
  );
}
