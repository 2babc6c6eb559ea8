import type { ClusterMember } from '@meerkat/api';
import { overdueText, slowText, stopText } from '@meerkat/api/text';
import { linkTo } from '../base/route.ts';
import { formatLatency, formatNumber, unknown } from '../language/format.ts';
import { language, t } from '../language/translate.ts';
import { Role } from '../member/role.tsx';
import { Badge, Status } from '../widgets/status.tsx';
import { type Column, Table } from '../widgets/table.tsx';

/** The members, each with the answer to "Can I stop it now?". */
export function MembersTable({ members }: { members: readonly ClusterMember[] }) {
  const columns: Column<ClusterMember>[] = [
    { title: t('Member'), kind: 'wide', cell: name },
    { title: t('Role'), cell: role },
    {
      title: t('Version'),
      cell: ({ product, version }) => (
        <>
          <span class="muted">{product}</span> {version ?? unknown}
        </>
      ),
    },
    {
      title: t('Behind'),
      kind: 'number',
      cell: ({ lagTransactions: count }) =>
        count === null ? unknown : t('{count} txn', { count }),
    },
    { title: t('Latency'), kind: 'number', cell: (one) => formatLatency(one.latencyMs) },
    { title: t('Connections'), kind: 'number', cell: (one) => formatNumber(one.connections) },
    { title: t('Outstanding'), kind: 'number', cell: (one) => formatNumber(one.outstanding) },
    { title: t('Stop now?'), kind: 'wide', cell: stopAdvice },
  ];
  return <Table label={t('Members')} columns={columns} rows={members} keyOf={({ id }) => id} />;
}

function name({ id, address, host, self }: ClusterMember) {
  return (
    <span class="inline">
      <span class="member-id">{id}</span>
      <a href={linkTo('member', { id })}>
        <strong>{address ?? host}</strong>
      </a>
      {self && <small>{t('here')}</small>}
    </span>
  );
}

function role(member: ClusterMember) {
  const overdue = overdueText(member, language.value);
  const problem = overdue ?? slowText(member, language.value);
  const tone = overdue ? 'critical' : 'warning';
  return (
    <div class="controls">
      <Role member={member} />
      {problem && (
        <Badge tone={tone} icon={tone}>
          {problem.short}
        </Badge>
      )}
    </div>
  );
}

function stopAdvice(member: ClusterMember) {
  const { short, sentence } = stopText(member, language.value);
  return (
    <span title={sentence.replaceAll('`', '')}>
      {member.stop.safe && member.state === 'unreachable' ? (
        <span class="muted">{short}</span>
      ) : (
        <Status tone={member.stop.safe ? 'ok' : 'critical'}>{short}</Status>
      )}
    </span>
  );
}
