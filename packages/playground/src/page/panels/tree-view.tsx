import { Badge, Icon, useStore } from '@meerkat/console/shared';
import { useMemo } from 'preact/hooks';
import type { ClientState, Znode } from '../../recording/states.ts';
import { formatList, shortPath } from '../base/format.ts';
import { language, t } from '../base/language.ts';
import { selectedPanel, selectedPath } from '../base/view.ts';
import { Pane } from './pane.tsx';
import type { ViewProps } from './view-props.ts';
import { outlineOf } from './znodes.ts';

/** The znodes of a member with their data, kinds and watchers. A click opens the Stat. */
export function TreeView({ moment: { trees, clients }, member }: ViewProps) {
  const tree = trees.get(member.id);
  const selected = useStore(selectedPath);
  return useMemo(() => {
    const znodes = outlineOf(tree);
    const rows = znodes.map(({ path }) => path);
    return (
      <Pane
        label={t('Tree', '数据树')}
        selection={{ rows, selected, select: (path) => selectedPath.set(path) }}
      >
        <ul class="znode-rows">
          {znodes.map((znode) => (
            <li
              key={znode.path}
              class={znode.mzxid > 0 && znode.mzxid === member.appliedZxid ? 'warning changed' : ''}
              aria-current={znode.path === selected}
            >
              <ZnodeLine znode={znode} clients={clients} />
            </li>
          ))}
        </ul>
      </Pane>
    );
  }, [tree, clients, selected, member.appliedZxid, language.value]);
}

function ZnodeLine({ znode, clients }: { znode: Znode; clients: readonly ClientState[] }) {
  const { path, data, kind, isSequential, czxid } = znode;
  const depth = path === '/' ? 0 : path.split('/').length - 1;
  const watchers = clients.filter(({ watches }) => watches.some((watch) => watch.path === path));
  const openStat = () => {
    selectedPath.set(path);
    selectedPanel.set('stat');
  };
  return (
    <button
      type="button"
      tabIndex={-1}
      title={path}
      style={{ '--depth': depth }}
      onClick={openStat}
    >
      <code>{shortPath(path.slice(path.lastIndexOf('/')))}</code>
      <code class="muted znode-data">{data}</code>
      {watchers.length > 0 && (
        <span class="badge warning">
          <Icon name="eye" />
          <span class="spoken">{t('watched by', '监听者')}</span>
          {formatList(watchers.map(({ name }) => name))}
        </span>
      )}
      {/* The built-in znodes need no label. */}
      {czxid > 0 && (
        <span class={`badge ${kind === 'ephemeral' ? 'violet' : 'neutral'}`}>{kindText(kind)}</span>
      )}
      {isSequential && <Badge tone="info">{t('sequential', '顺序')}</Badge>}
    </button>
  );
}

function kindText(kind: Znode['kind']): string {
  return {
    persistent: t('persistent', '持久'),
    ephemeral: t('ephemeral', '临时'),
    container: t('container', '容器'),
    ttl: 'TTL',
  }[kind];
}
