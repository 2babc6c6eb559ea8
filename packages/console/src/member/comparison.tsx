import type { ClusterMember, Slowness } from '@meerkat/api';
import { formatLatency, formatShare } from '../language/format.ts';
import { type PlainText, t } from '../language/translate.ts';
import { Section } from '../widgets/layout.tsx';
import { Meter, Status } from '../widgets/status.tsx';
import { type Column, Table } from '../widgets/table.tsx';
import { Role } from './role.tsx';

type Measure = 'ackMs' | 'fsyncMs' | 'pingMs' | 'busyRatio';

/** The measurements that show each cause. */
const evidence: Record<Slowness['cause'], readonly Measure[]> = {
  disk: ['ackMs', 'fsyncMs'],
  load: ['ackMs', 'busyRatio'],
  network: ['ackMs', 'pingMs'],
  loadOrNetwork: ['ackMs', 'pingMs'],
};

/** Disk, network and load of all members as bars. All times share one scale. */
export function Comparison({ members }: { members: readonly ClusterMember[] }) {
  const timesMs = members.flatMap(({ ackMs, fsyncMs, pingMs }) => [ackMs, fsyncMs, pingMs]);
  const scaleMs = Math.max(10, ...timesMs.map((ms) => ms ?? 0));
  const bars = (title: PlainText, measure: Measure): Column<ClusterMember> => ({
    title: t(title),
    cell: ({ [measure]: value, slow }) => {
      const isShare = measure === 'busyRatio';
      const text = isShare ? formatShare(value) : formatLatency(value);
      const isCause = slow !== null && evidence[slow.cause].includes(measure);
      return (
        <div class="bar">
          {isCause ? <Status tone="warning">{text}</Status> : text}
          {value !== null && (
            <Meter share={isShare ? value : value / scaleMs} tone={isCause ? 'warning' : 'info'} />
          )}
        </div>
      );
    },
  });
  const columns: Column<ClusterMember>[] = [
    {
      title: t('Member'),
      kind: 'wide',
      cell: (member) => (
        <span class="inline">
          <strong>{member.name}</strong>
          <Role member={member} />
        </span>
      ),
    },
    bars('Acknowledges in', 'ackMs'),
    bars('Disk: fsync', 'fsyncMs'),
    bars('Network: ping', 'pingMs'),
    bars('Load: main thread busy', 'busyRatio'),
  ];
  return (
    <Section title={t('Disk, network and load')} note={t('Medians of the last ten seconds')}>
      <div class="card even">
        <Table
          label={t('Disk, network and load')}
          columns={columns}
          rows={members}
          keyOf={({ id }) => id}
        />
      </div>
    </Section>
  );
}
