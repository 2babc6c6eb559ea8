import type { MemberStorage, StorageDirectory } from '@meerkat/api';
import { limits } from '../base/limits.ts';
import { useQuery } from '../data/use-query.ts';
import { formatBytes, formatNumber } from '../language/format.ts';
import { t } from '../language/translate.ts';
import { Facts, Section } from '../widgets/layout.tsx';
import { Loaded } from '../widgets/loaded.tsx';
import { Table } from '../widgets/table.tsx';
import { Time } from '../widgets/values.tsx';

/** The transaction logs and snapshots of this member. */
export function Storage() {
  return (
    <Loaded query={useQuery<MemberStorage>('/cluster/storage', limits.slowRefreshMs)}>
      {({ logs, snapshots }) => (
        <div class="columns">
          <Directory title={t('Transaction logs')} directory={logs} />
          <Directory title={t('Snapshots')} directory={snapshots} />
        </div>
      )}
    </Loaded>
  );
}

function Directory({ title, directory }: { title: string; directory: StorageDirectory }) {
  return (
    <Section title={title} note={<code>{directory.path}</code>}>
      <div class="card">
        <Facts
          facts={{
            Files: formatNumber(directory.fileCount),
            Size: formatBytes(directory.usedBytes),
            'Free on the disk': formatBytes(directory.freeBytes),
          }}
        />
        <Table
          label={title}
          rows={directory.files}
          keyOf={({ name }) => name}
          columns={[
            { title: t('Newest files'), kind: 'wide', cell: ({ name }) => <code>{name}</code> },
            { title: t('Size'), kind: 'number', cell: (file) => formatBytes(file.sizeBytes) },
            { title: t('Changed'), kind: 'number', cell: (file) => <Time ms={file.modifiedMs} /> },
          ]}
        />
      </div>
    </Section>
  );
}
