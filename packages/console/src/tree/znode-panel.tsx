import type { ChangesPage, FormerZnode, Znode } from '@meerkat/api';
import { useServerNow } from '../base/clock.ts';
import { linkWith, route } from '../base/navigation.ts';
import { withQuery } from '../base/route.ts';
import { useStore } from '../base/store.ts';
import { ChangeList } from '../changes/change-list.tsx';
import { useWatches, Watches } from '../clients/watches.tsx';
import { AclSummary, AclTable, useAcl } from '../content/acl.tsx';
import { decode } from '../content/bytes.ts';
import { DataView } from '../content/data-view.tsx';
import { draft } from '../content/draft.ts';
import { useWriteButton } from '../data/access.ts';
import { useQuery } from '../data/use-query.ts';
import { formatAge, formatBytes, formatNumber, formatUtc } from '../language/format.ts';
import { t } from '../language/translate.ts';
import { Button } from '../widgets/buttons.tsx';
import { CopyButton } from '../widgets/copy-button.tsx';
import { Tabs } from '../widgets/layout.tsx';
import { Loaded } from '../widgets/loaded.tsx';
import { Badge } from '../widgets/status.tsx';
import { SessionLink } from '../widgets/values.tsx';
import type { DialogChoice } from './actions/action-dialog.tsx';
import { Actions } from './actions/actions.tsx';
import { download } from './actions/download.ts';
import { Editor } from './actions/editor.tsx';
import { QuotaView, StatTable } from './stat.tsx';

const titles = {
  data: 'Data',
  stat: 'Stat',
  acl: 'ACL',
  watchers: 'Watchers',
  changes: 'Changes',
} as const;
const names = Object.keys(titles) as (keyof typeof titles)[];

/** A znode: its summary, its actions, and tabs for data, stat, ACL, watchers and changes. */
export function ZnodePanel(props: { znode: Znode; onOpen: (choice: DialogChoice) => void }) {
  const { znode, onOpen } = props;
  const { path, stat } = znode;
  const tab = names.find((name) => name === route.value.parameters.tab) ?? 'data';
  const acl = useAcl(znode);
  const shownAcl = acl.data?.acl;
  const settingAcl = useWriteButton(znode.permissions.includes('a'));
  const isEditing = useStore(draft)?.original.path === path && tab === 'data';
  const watches = useWatches({ path });
  const count = watches.data?.total ? formatNumber(watches.data.total) : undefined;
  const tabs = tabLinks(names, tab).map((one) =>
    one.name === 'watchers' ? { ...one, count } : one,
  );
  return (
    <div class="stack">
      <Summary znode={znode} />
      {!isEditing && <Actions {...props} />}
      <Tabs label={t('Views of the znode')} tabs={tabs} />
      {tab === 'data' && <Data znode={znode} />}
      {tab === 'stat' && <StatTable stat={stat} />}
      {tab === 'acl' && <Loaded query={acl}>{(data) => <AclTable acl={data.acl} />}</Loaded>}
      {tab === 'watchers' && <Watches query={watches} show="clients" />}
      {tab === 'changes' && (
        <ChangeList filter={{ path, exact: true }} version={`${stat.mzxid} ${stat.aversion}`} />
      )}
      {(tab === 'data' || tab === 'acl') && shownAcl && <AclSummary acl={shownAcl} />}
      {tab === 'acl' && shownAcl && (
        <div class="controls">
          <Button
            {...settingAcl}
            icon="locks"
            onClick={() => onOpen({ name: 'acl', acl: shownAcl })}
          >
            {t('Edit the ACL')}
          </Button>
        </div>
      )}
      {(tab === 'data' || tab === 'stat') && znode.quota && <QuotaView quota={znode.quota} />}
    </div>
  );
}

/** The tabs for some views of a znode. */
export function tabLinks(shown: readonly (keyof typeof titles)[], current: string) {
  return shown.map((name) => ({
    name,
    text: t(titles[name]),
    link: linkWith({ tab: name !== 'data' && name, page: undefined, open: undefined }),
    isCurrent: name === current,
  }));
}

/** Kind, version, size and last change of a znode, in one line. */
export function Summary({ znode: { path, stat, kind } }: { znode: Znode | FormerZnode }) {
  const url = withQuery('/changes', {
    path,
    exact: true,
    from: stat.mzxid,
    to: stat.mzxid,
    limit: 1,
  });
  const query = useQuery<ChangesPage>(stat.mtime > 0 ? url : undefined);
  const change = query.data?.changes.find(({ zxid }) => zxid === stat.mzxid);
  const age = formatAge(useServerNow() - stat.mtime);
  return (
    <p class="summary">
      {kind !== 'persistent' && <Badge tone="info">{kind === 'ttl' ? 'TTL' : t(kind)}</Badge>}
      <span>{t('Version {version}', { version: stat.version })}</span>
      <span>{formatBytes(stat.dataLength)}</span>
      {stat.numChildren > 0 && (
        <span>{t('{count} {count|child|children}', { count: stat.numChildren })}</span>
      )}
      {stat.mtime > 0 && (
        <span title={formatUtc(stat.mtime)}>
          {change?.address
            ? t('changed {age} by {address}', { age, address: change.address })
            : t('changed {age}', { age })}
        </span>
      )}
      {change && (
        <span>
          <SessionLink id={change.session} />
        </span>
      )}
    </p>
  );
}

function Data({ znode }: { znode: Znode }) {
  const edited = useStore(draft);
  if (edited?.original.path === znode.path) return <Editor edited={edited} />;
  return <ReadOnlyData znode={znode} />;
}

/** The data of a znode, with buttons to copy and download it. */
export function ReadOnlyData({ znode }: { znode: Znode | FormerZnode }) {
  const actions = (
    <>
      {znode.encoding === 'utf8' && (
        <CopyButton text={znode.data ?? ''} label={t('Copy the data')} />
      )}
      <Button
        look="quiet"
        icon="download"
        label={t('Download the data')}
        onClick={() => download(znode.path, 'bin', decode(znode))}
      />
    </>
  );
  return <DataView data={znode.data} encoding={znode.encoding} actions={actions} />;
}
