import type { ClusterMember } from '@meerkat/api';
import { useServerNow } from '../base/clock.ts';
import { linkWith } from '../base/navigation.ts';
import { linkTo } from '../base/route.ts';
import { formatAge, formatMoment, formatUtc, unknown } from '../language/format.ts';
import { t } from '../language/translate.ts';

/** A time of the server, as local time or as age. The tooltip has it in UTC. */
export function Time({ ms, as }: { ms: number | null | undefined; as?: 'age' }) {
  const nowMs = useServerNow();
  if (!ms || Number.isNaN(new Date(ms).getTime())) return <>{unknown}</>;
  const utc = new Date(ms).toISOString();

  return (
    <time dateTime={utc} title={formatUtc(ms)}>
      {as ? formatAge(nowMs - ms) : formatMoment(ms, nowMs)}
    </time>
  );
}

/** A path that opens its znode. */
export function PathLink({ path }: { path: string }) {
  return (
    <a class="path" href={linkTo('tree', { path })}>
      {path}
    </a>
  );
}

/** A session id that opens its session. */
export function SessionLink({ id }: { id: string }) {
  return (
    <a class="id" href={linkTo('clients', { session: id })}>
      {id}
    </a>
  );
}

/** A text in which the parts between backticks are set as code. */
export function Prose({ text }: { text: string }) {
  const parts = text.split(/`([^`]+)`/);
  return (
    <>{parts.map((part, index) => (index % 2 === 0 ? part : <code key={index}>{part}</code>))}</>
  );
}

/** Opens the current view in the console of another member, if it has one. */
export function ConsoleLink({ member: { name, adminUrl } }: { member: ClusterMember }) {
  if (!/^https?:/.test(adminUrl ?? '')) return null;
  return (
    <a class="button" href={`${adminUrl}/ui/${linkWith({})}`}>
      {t('Console of {name}', { name })}
    </a>
  );
}
