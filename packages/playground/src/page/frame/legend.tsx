import { t } from '../base/language.ts';

/** Explains the signs on the cards. */
export function Legend() {
  const rows = [
    ['epoch', t('Grows with each new leader', '每选出一个新 Leader 就增大')],
    [
      'zxid',
      t('The last change: 1.4 is change 4 of epoch 1', '最近的变更：1.4 即 epoch 1 的第 4 次变更'),
    ],
    [
      <span key="hollow" class="entry">
        1.4
      </span>,
      t('On disk, not yet committed', '已落盘，尚未提交'),
    ],
    [
      <span key="solid" class="entry solid">
        1.4
      </span>,
      t('Committed', '已提交'),
    ],
    [
      <span key="phases" class="phases ok">
        <i class="reached" />
        <i class="reached" />
        <i />
        <i />
      </span>,
      t('The phase: election, discovery, sync, broadcast', '所处阶段：选举、发现、同步、广播'),
    ],
    [
      <span key="ring" class="ring violet" />,
      t('Time left until a session expires', '会话距离过期的剩余时间'),
    ],
  ] as const;
  return (
    <dl class="legend">
      {rows.map(([sign, text]) => (
        <div key={text}>
          <dt>{sign}</dt>
          <dd>{text}</dd>
        </div>
      ))}
    </dl>
  );
}
