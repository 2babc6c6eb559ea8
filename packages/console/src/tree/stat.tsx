import type { Quota, ZnodeStat } from '@meerkat/api';
import type { ComponentChildren } from 'preact';
import { linkTo } from '../base/route.ts';
import { formatBytes, formatNumber, unknown } from '../language/format.ts';
import { type PlainText, t } from '../language/translate.ts';
import { Meter } from '../widgets/status.tsx';
import { Table } from '../widgets/table.tsx';
import { Prose, SessionLink, Time } from '../widgets/values.tsx';

/** Each field of a stat in words, beside its name and raw value. */
export function StatTable({ stat }: { stat: ZnodeStat }) {
  const owner = stat.ephemeralOwner;
  const rows: { field: keyof ZnodeStat; text: PlainText; value: ComponentChildren }[] = [
    { field: 'ctime', text: 'Created', value: <Time ms={stat.ctime} /> },
    { field: 'czxid', text: 'Created in transaction', value: transaction(stat.czxid) },
    { field: 'mtime', text: 'Changed', value: <Time ms={stat.mtime} /> },
    { field: 'mzxid', text: 'Changed in transaction', value: transaction(stat.mzxid) },
    { field: 'version', text: 'Changes of the data', value: formatNumber(stat.version) },
    { field: 'dataLength', text: 'Size', value: formatBytes(stat.dataLength) },
    { field: 'numChildren', text: 'Children', value: formatNumber(stat.numChildren) },
    { field: 'cversion', text: 'Changes of the child list', value: formatNumber(stat.cversion) },
    { field: 'pzxid', text: 'Last change of the child list', value: transaction(stat.pzxid) },
    { field: 'aversion', text: 'Changes of the ACL', value: formatNumber(stat.aversion) },
    {
      field: 'ephemeralOwner',
      text: 'Ends with session',
      value: owner ? <SessionLink id={owner} /> : unknown,
    },
  ];
  return (
    <div class="card">
      <Table
        label={t('Stat')}
        rows={rows}
        keyOf={({ field }) => field}
        columns={[
          { title: t('Meaning'), kind: 'wide', cell: ({ text }) => t(text) },
          { title: t('Value'), cell: ({ value }) => value },
          {
            title: t('Raw value'),
            cell: ({ field }) => (
              <code class="muted">
                {field} = {stat[field] ?? '0x0'}
              </code>
            ),
          },
        ]}
      />
    </div>
  );
}

function transaction(zxid: string) {
  return (
    <a class="id" href={linkTo('changes', { from: zxid, to: zxid })}>
      {zxid}
    </a>
  );
}

/** The use of the quota that covers a znode. */
export function QuotaView({ quota }: { quota: Quota }) {
  const rows = [
    ['Znodes, soft limit', quota.count, quota.countLimit, formatNumber],
    ['Znodes, hard limit', quota.count, quota.countHardLimit, formatNumber],
    ['Data, soft limit', quota.bytes, quota.bytesLimit, formatBytes],
    ['Data, hard limit', quota.bytes, quota.bytesHardLimit, formatBytes],
  ] as const;
  return (
    <div class="card facts">
      <strong>
        <Prose text={t('Quota of `{path}`', { path: quota.path })} />
      </strong>
      {rows.map(
        ([title, used, limit, format]) =>
          limit !== null && (
            <div key={title} class="bar">
              <div class="controls apart">
                <small>{t(title)}</small>
                {format(used)} / {format(limit)}
              </div>
              <Meter share={used / limit} tone={used < limit ? 'info' : 'critical'} />
            </div>
          ),
      )}
    </div>
  );
}
