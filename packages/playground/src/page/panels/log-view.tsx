import { Badge } from '@meerkat/console/shared';
import { useMemo } from 'preact/hooks';
import { zxidText } from '../../recording/names.ts';
import { language, t } from '../base/language.ts';
import { pageLimits } from '../base/limits.ts';
import { Pane, Rows } from './pane.tsx';
import type { ViewProps } from './view-props.ts';

/** The end of a member's transaction log. */
export function LogView({ recording, member }: ViewProps) {
  return useMemo(() => {
    const log = recording.logOf(member, pageLimits.tableRowsMax);
    if (log.length === 0) return <p class="pane-note">{t('The log is empty.', '日志为空。')}</p>;
    return (
      <Pane label={t('Transaction log', '事务日志')} followsEnd>
        <Rows kind="log-rows" titles={['zxid', t('Transaction', '事务'), t('State', '状态')]}>
          {log.map(({ zxid, operation, path }) => (
            <tr key={zxid}>
              <td>{zxidText(zxid)}</td>
              <td>
                {operation} <code class="muted">{path}</code>
              </td>
              <td>
                {zxid <= member.appliedZxid ? (
                  <Badge tone="ok">{t('applied', '已应用')}</Badge>
                ) : (
                  <Badge tone="warning">{t('only on disk', '仅落盘')}</Badge>
                )}
              </td>
            </tr>
          ))}
        </Rows>
      </Pane>
    );
  }, [recording, member, language.value]);
}
