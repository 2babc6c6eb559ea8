import type { Cluster } from '@meerkat/api';
import {
  acceptsLossText,
  busyClientText,
  droppedAuditText,
  findingText,
  healthFindings,
  summaryText,
} from '@meerkat/api/text';
import { linkTo } from '../base/route.ts';
import { Charts } from '../charts/charts.tsx';
import { mainCharts } from '../charts/definitions.ts';
import { language, t } from '../language/translate.ts';
import { TryOnCopy } from '../member/try-on-copy.tsx';
import { CopyButton } from '../widgets/copy-button.tsx';
import { Icon } from '../widgets/icon.tsx';
import { Notice } from '../widgets/status.tsx';
import { Prose } from '../widgets/values.tsx';
import { Backup } from './backup.tsx';
import { EnsembleDiagram } from './ensemble-diagram.tsx';
import { Events, RecentElection } from './events.tsx';
import { Limits } from './limits.tsx';
import { MembersTable } from './members-table.tsx';
import { StepDown } from './step-down.tsx';

/** The health of the ensemble in one sentence, and then the evidence for it. */
export function OverviewScreen({ cluster }: { cluster: Cluster }) {
  const { level, headline, detail } = summaryText(cluster, language.value);
  // Where there are observers, they keep the clients away from the voters.
  const observers = cluster.members.flatMap(({ voter, address }) => (!voter && address) || []);
  const connectString = observers.join(',') || cluster.connectString;
  const loss = acceptsLossText(cluster.members, language.value);
  const dropped = droppedAuditText(cluster.members, language.value);
  return (
    <div class="screen">
      <div class={`card ensemble ${level}`}>
        <div class="health">
          <div>
            <h1>
              <Icon name={level} />
              {headline}
            </h1>
            <p>
              <Prose text={detail} />
            </p>
            <RecentElection cluster={cluster} />
            <div class="connect-string">
              <code>{connectString}</code>
              <CopyButton text={connectString} label={t('Copy the connect string')} />
            </div>
          </div>
          <EnsembleDiagram members={cluster.members} />
        </div>
        <MembersTable members={cluster.members} />
        <div class="controls end">
          <TryOnCopy members={cluster.members} />
          <StepDown cluster={cluster} />
        </div>
      </div>
      {loss !== null && (
        <Notice tone="warning">
          <Prose text={loss} />
        </Notice>
      )}
      {dropped !== null && (
        <Notice tone="warning">
          <Prose text={dropped} />
        </Notice>
      )}
      <Backup cluster={cluster} />
      {healthFindings(cluster, language.value).map((finding) => (
        <Notice key={finding.text} tone={finding.isNote ? 'info' : finding.level}>
          <Prose text={findingText(finding, language.value)} />
        </Notice>
      ))}
      {cluster.heavyClients?.map((cost) => (
        <Notice
          key={cost.name}
          tone="info"
          action={<a href={linkTo('clients', { tab: 'costs' })}>{t('Costs')}</a>}
        >
          <Prose text={busyClientText(cost, language.value)} />
        </Notice>
      ))}
      <Charts
        charts={mainCharts}
        name={cluster.members.length === 1 ? cluster.members[0]?.name : undefined}
      />
      <div class="columns">
        <Limits cluster={cluster} />
        <Events cluster={cluster} />
      </div>
    </div>
  );
}
