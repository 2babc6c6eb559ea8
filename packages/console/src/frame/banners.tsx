import type { Cluster } from '@meerkat/api';
import { clusterLevel, summaryText } from '@meerkat/api/text';
import { useContext } from 'preact/hooks';
import { route } from '../base/navigation.ts';
import { hasOnlyCertificate, Visit } from '../data/access.ts';
import type { Query } from '../data/use-query.ts';
import { wasSignedOut } from '../data/visitor.ts';
import { formatMoment } from '../language/format.ts';
import { language, t } from '../language/translate.ts';
import { Failure } from '../widgets/failure.tsx';
import { Notice } from '../widgets/status.tsx';
import { ConsoleLink, Prose } from '../widgets/values.tsx';

/** The conditions for every screen: no connection, a critical health, an unknown identity. */
export function Banners({ cluster: { data, error } }: { cluster: Query<Cluster> }) {
  const { visitor } = useContext(Visit);
  const leader = data?.members.find(({ id }) => id === data.leaderId);
  const other = data?.members.find(({ self, adminUrl }) => !self && adminUrl !== null);
  const isCritical = data && clusterLevel(data) === 'critical' && route.value.screen !== 'overview';
  return (
    <>
      <p class="spoken" aria-live="polite">
        {leader && t('{name} leads.', { name: leader.name })}
        {data?.health.state === 'noLeader' && t('No leader')}
      </p>
      {data && <Failure error={error} action={other && <ConsoleLink member={other} />} />}
      {isCritical && !error && <Outage cluster={data} />}
      {wasSignedOut.value && visitor && (!visitor.identity || hasOnlyCertificate(visitor)) && (
        <Notice tone="warning" isAlert>
          {t('Your sign-in has ended: it has run out, or this member has restarted.')}
        </Notice>
      )}
      {visitor?.identity && (!visitor.proved || visitor.isCredentialUnproved) && (
        <Notice tone="warning" isAlert>
          <Prose
            text={t(
              hasOnlyCertificate(visitor)
                ? 'No ACL names your certificate `{user}`.'
                : 'No ACL names `{user}`. Check the password.',
              visitor.identity,
            )}
          />
        </Notice>
      )}
    </>
  );
}

function Outage({ cluster }: { cluster: Cluster }) {
  const { headline, detail } = summaryText(cluster, language.value);
  const sinceMs = cluster.health.leaderlessSinceMs;
  return (
    <Notice tone="critical">
      <strong>{headline}</strong> <Prose text={detail} />{' '}
      {sinceMs !== null &&
        t('Reads below are from {time}.', { time: formatMoment(sinceMs, cluster.nowMs) })}
    </Notice>
  );
}
