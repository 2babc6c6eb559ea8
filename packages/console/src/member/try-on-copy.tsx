import type { ClusterMember } from '@meerkat/api';
import { linkToCopy } from '../base/playground-link.ts';
import { language, t } from '../language/translate.ts';

/** A link to the playground, where members can be stopped without harm. */
export function TryOnCopy({ members }: { members: readonly ClusterMember[] }) {
  const link = linkToCopy(members, language.value);
  if (link === undefined) return null;
  return (
    <a
      class="try-on-copy"
      href={link}
      target="_blank"
      rel="noopener"
      title={t('Simulates as many voters and observers in your browser, without their data.')}
    >
      {t('Try this on a copy')}
    </a>
  );
}
