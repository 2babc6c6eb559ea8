import type { FormerZnode } from '@meerkat/api';
import { route } from '../base/navigation.ts';
import { ChangeList } from '../changes/change-list.tsx';
import { AclTable } from '../content/acl.tsx';
import { znodeUrl } from '../data/request.ts';
import { useQuery } from '../data/use-query.ts';
import { t } from '../language/translate.ts';
import { Empty, Tabs } from '../widgets/layout.tsx';
import { Loaded } from '../widgets/loaded.tsx';
import { ExportButton, ExportState, useExport } from './actions/export.tsx';
import { StatTable } from './stat.tsx';
import { ReadOnlyData, Summary, tabLinks } from './znode-panel.tsx';

/** A znode as it was after the transaction `zxid`. It cannot be changed. */
export function PastPanel({ path, zxid }: { path: string; zxid: string }) {
  const query = useQuery<FormerZnode>(znodeUrl(path, { at: zxid }));
  const exporting = useExport(path, zxid);
  const code = query.error?.body.code;
  if (code === 'NONODE') {
    return <Empty icon="search" title={t('`{path}` did not exist at that time.', { path })} />;
  }
  if (code === 'NOAUTH') {
    return (
      <Empty icon="locks" title={t('You have no permission to read the data of that time.')}>
        {t(
          'You need READ in every ACL that the znode has had since. If this member no longer knows them all, only the superuser can read it.',
        )}
      </Empty>
    );
  }
  const tab = names.find((name) => name === route.value.parameters.tab) ?? 'data';
  return (
    <Loaded query={query}>
      {(znode) => (
        <div class="stack">
          <Summary znode={znode} />
          <div class="controls">
            <ExportButton {...exporting} />
          </div>
          <ExportState {...exporting} />
          <Tabs label={t('Views of the znode')} tabs={tabLinks(names, tab)} />
          {tab === 'data' && <ReadOnlyData znode={znode} />}
          {tab === 'stat' && <StatTable stat={znode.stat} />}
          {tab === 'acl' && <AclTable acl={znode.acl} />}
          {tab === 'changes' && (
            <ChangeList filter={{ path, exact: true, to: zxid }} version={zxid} />
          )}
        </div>
      )}
    </Loaded>
  );
}

const names = ['data', 'stat', 'acl', 'changes'] as const;
