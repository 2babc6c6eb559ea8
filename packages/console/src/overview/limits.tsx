import type { Cluster, ClusterLimit, ClusterQuota } from '@meerkat/api';
import { limitText, memoryText, quotaText } from '@meerkat/api/text';
import { linkTo } from '../base/route.ts';
import { formatShare } from '../language/format.ts';
import { language, type PlainText, t } from '../language/translate.ts';
import { Section } from '../widgets/layout.tsx';
import { Meter, Status } from '../widgets/status.tsx';

const titles: Record<ClusterLimit['kind'] | ClusterQuota['kind'] | 'memory' | 'heap', PlainText> = {
  data: 'Data',
  acl: 'Distinct ACLs',
  memory: 'Memory',
  heap: 'Heap',
  descriptors: 'File descriptors',
  disk: 'Disk',
  childList: 'Largest child list',
  epoch: 'Transactions of the epoch',
};

/** The resources that can run out, the fullest first. Memory is that of the fullest member. */
export function Limits({ cluster }: { cluster: Cluster }) {
  const memory = (['memory', 'heap'] as const).flatMap(
    (kind) => cluster.memory?.find((each) => each.kind === kind) ?? [],
  );
  const quotas = (cluster.quotas ?? []).filter(
    ({ kind, level }) => kind === 'data' || level !== 'ok',
  );
  const limits = [
    ...quotas.map((each) => ({ ...each, path: null, text: quotaText(each, language.value) })),
    ...cluster.limits.map((limit) => ({ ...limit, text: limitText(limit, language.value) })),
    ...memory.map((each) => ({ ...each, path: null, text: memoryText(each, language.value) })),
  ].sort((a, b) => b.used / b.max - a.used / a.max);
  return (
    <Section title={t('Limits')}>
      <ul class="card list limits">
        {limits.map((limit) => {
          const { kind, path, level } = limit;
          const title = t(titles[kind]);
          const share = limit.used / limit.max;
          return (
            <li key={`${kind} ${path}`}>
              <div>
                {kind === 'childList' && path ? (
                  <a href={linkTo('tree', { path })}>{title}</a>
                ) : (
                  title
                )}
                <small>{limit.text}</small>
              </div>
              <div class="share">
                {level === 'ok' ? (
                  formatShare(share)
                ) : (
                  <Status tone={level}>{formatShare(share)}</Status>
                )}
                <Meter share={share} tone={level === 'ok' ? 'info' : level} />
              </div>
            </li>
          );
        })}
      </ul>
    </Section>
  );
}
