import type { Cluster, ClusterMember } from '@meerkat/api';
import { memberHint, overdueText, slowText, stopText } from '@meerkat/api/text';
import { navigate, route, setParameters } from '../base/navigation.ts';
import { linkTo } from '../base/route.ts';
import { useShortcuts } from '../base/shortcuts.ts';
import { Charts } from '../charts/charts.tsx';
import { allCharts } from '../charts/definitions.ts';
import { formatLatency, formatNumber, unknown } from '../language/format.ts';
import { language, t } from '../language/translate.ts';
import { Choice } from '../widgets/buttons.tsx';
import { Empty, Facts, ScreenHeading } from '../widgets/layout.tsx';
import { Notice } from '../widgets/status.tsx';
import { ConsoleLink, Prose } from '../widgets/values.tsx';
import { Comparison } from './comparison.tsx';
import { Role, toneOf } from './role.tsx';
import { Settings } from './settings.tsx';
import { Storage } from './storage.tsx';
import { TryOnCopy } from './try-on-copy.tsx';
import { Words } from './words.tsx';

/** One member beside the others. Only the member that serves the console has charts and files. */
export function MemberScreen({ cluster }: { cluster: Cluster }) {
  const { members } = cluster;
  const { id = cluster.selfId } = route.value.parameters;
  const member = members.find((one) => one.id === id);
  useShortcuts({ Escape: () => navigate(linkTo('overview')) });
  if (member === undefined)
    return <Empty icon="member" title={t('The ensemble has no member {id}.', { id })} />;
  const problem =
    overdueText(member, language.value)?.sentence ??
    memberHint(member, cluster.nowMs, language.value) ??
    slowText(member, language.value)?.sentence;
  const hasOthers = members.length > 1;
  return (
    <div class="screen">
      <ScreenHeading
        title={
          <span class="inline">
            {member.name} <Role member={member} />
          </span>
        }
        note={
          <>
            <Prose text={stopText(member, language.value).sentence} />{' '}
            <TryOnCopy members={members} />
          </>
        }
        actions={
          hasOthers && (
            <Choice
              label={t('Member')}
              value={id}
              options={members.map((one) => [one.id, one.name])}
              onChange={(next) => setParameters({ id: next })}
            />
          )
        }
      />
      {problem && (
        <Notice tone={toneOf(member)}>
          <strong>
            <Prose text={problem} />
          </strong>
        </Notice>
      )}
      <MemberFacts member={member} />
      {hasOthers && <Comparison members={members} />}
      {member.self ? (
        <>
          <Charts charts={allCharts} name={member.name} />
          <Storage />
          <Words />
        </>
      ) : (
        member.product === 'Meerkat' && <OwnConsole member={member} />
      )}
      <Settings />
    </div>
  );
}

function MemberFacts({ member }: { member: ClusterMember }) {
  return (
    <div class="card">
      <Facts
        facts={{
          Address: member.address ?? member.host,
          Version: member.version ? `${member.product} ${member.version}` : unknown,
          'Last zxid': <span class="id">{member.zxid ?? unknown}</span>,
          Znodes: formatNumber(member.znodes),
          'Requests/s': formatNumber(member.requestsPerSecond),
          Latency: formatLatency(member.latencyMs),
          Connections: formatNumber(member.connections),
        }}
      />
    </div>
  );
}

function OwnConsole({ member }: { member: ClusterMember }) {
  return (
    <Notice tone="info" action={<ConsoleLink member={member} />}>
      {t('The charts and files of {name} are in its own console.', member)}
    </Notice>
  );
}
