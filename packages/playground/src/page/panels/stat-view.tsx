import { useStore } from '@meerkat/console/shared';
import { useMemo } from 'preact/hooks';
import { zxidText } from '../../recording/names.ts';
import type { Znode } from '../../recording/states.ts';
import { t } from '../base/language.ts';
import { selectedPath } from '../base/view.ts';
import { Pane, Rows } from './pane.tsx';
import type { ViewProps } from './view-props.ts';
import { outlineOf, stateBefore } from './znodes.ts';

/**
 * The Stat of the selected znode, or else of the one written last. The fields that its last change
 * has altered are marked, and also show their former values.
 */
export function StatView({ recording, moment, member }: ViewProps) {
  const tree = moment.trees.get(member.id);
  const newest = useMemo(() => outlineOf(tree).sort((a, b) => b.mzxid - a.mzxid)[0], [tree]);
  const path = useStore(selectedPath) ?? newest?.path ?? '/';
  const znode = tree?.get(path);
  const before = useMemo(
    () => znode && stateBefore(znode, member.id, recording.eventsOf('tree')),
    [znode, member.id, recording],
  );
  if (znode === undefined)
    return (
      <p class="pane-note">
        {t(`${member.name} has no ${path}.`, `${member.name} 上没有 ${path}。`)}
      </p>
    );
  const formerFields = fieldsOf(before ?? znode);
  return (
    <Pane label="Stat">
      <p class="stat-title">
        <code>{path}</code> <code class="muted">{znode.data}</code>
      </p>
      <Rows kind="stat-rows" titles={[t('Field', '字段'), t('Value', '值'), t('Meaning', '含义')]}>
        {fieldsOf(znode).map(([name, value, meaning], index) => {
          const former = formerFields[index]?.[1];
          return (
            <tr key={name} class={former === value ? '' : 'warning changed'}>
              <td>{name}</td>
              <td>
                {former === value ? (
                  value
                ) : (
                  <>
                    {former} → <strong>{value}</strong>
                  </>
                )}
              </td>
              <td class="muted">{meaning}</td>
            </tr>
          );
        })}
      </Rows>
    </Pane>
  );
}

/** The fields that change most often are first. */
function fieldsOf(znode: Znode): [name: string, value: string | number, meaning: string][] {
  return [
    ['version', znode.version, t('changes of the data', '数据修改次数')],
    ['mzxid', zxidText(znode.mzxid), t('last change of the data', '最后修改数据的事务')],
    ['pzxid', zxidText(znode.pzxid), t('last change of children', '最后增删子节点的事务')],
    ['cversion', znode.cversion, t('changes of children', '子节点增删次数')],
    ['czxid', zxidText(znode.czxid), t('creation', '创建它的事务')],
    ['numChildren', znode.numChildren, t('children', '子节点数')],
    ['dataLength', znode.dataLength, t('bytes of data', '数据字节数')],
    ['ephemeralOwner', znode.ephemeralOwner ?? '0x0', t('owning session', '所属会话')],
    ['aversion', znode.aversion, t('changes of the ACL', 'ACL 修改次数')],
    ['ctime', timeOfDay(znode.ctimeMs), t('created at', '创建时间')],
    ['mtime', timeOfDay(znode.mtimeMs), t('modified at', '修改时间')],
  ];
}

/** In the local time zone, like the output of the shell. */
function timeOfDay(wallTimeMs: number): string {
  return new Date(wallTimeMs).toTimeString().slice(0, 8);
}
