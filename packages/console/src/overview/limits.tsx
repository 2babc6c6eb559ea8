import type { ClusterLimit } from '@meerkat/api';
import { limitText } from '@meerkat/api/text';
import { linkTo } from '../base/route.ts';
import { formatShare } from '../language/format.ts';
import { language, type PlainText, t } from '../language/translate.ts';
import { Section } from '../widgets/layout.tsx';
import { Meter, Status } from '../widgets/status.tsx';

const titles: Record<ClusterLimit['kind'], PlainText> = {
  descriptors: 'File descriptors',
  disk: 'Disk',
  childList: 'Largest child list',
  epoch: 'Transactions of the epoch',
};

/** The resources that can run out, the fullest first. */
export function Limits({ limits }: { limits: readonly ClusterLimit[] }) {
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
                <small>{limitText(limit, language.value)}</small>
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
