import type { Change, ChangeDetail, ZnodeData } from '@meerkat/api';
import type { ComponentChildren } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { linkTo } from '../base/route.ts';
import { zxidBefore } from '../base/zxids.ts';
import { decode, gunzip, isGzip } from '../content/bytes.ts';
import { Code } from '../content/code.tsx';
import { comparable, Difference } from '../content/difference.tsx';
import { useQuery } from '../data/use-query.ts';
import { t } from '../language/translate.ts';
import { Loaded } from '../widgets/loaded.tsx';

/** The data before and after a change, and links to the tree of those times. */
export function ChangeDifference({
  change,
  action,
}: {
  change: Change;
  action: ComponentChildren;
}) {
  const { zxid, index, folded } = change;
  const { path, from } = folded ?? { path: change.path, from: zxid };
  return (
    <div class="stack">
      {folded ? (
        <p class="muted">
          {t('One session deleted these znodes, from {from} to {to}.', { from, to: zxid })}
        </p>
      ) : (
        <LoadedDifference id={`${zxid}/${index}`} />
      )}
      <div class="controls">
        <a class="button" href={linkTo('tree', { path, at: zxidBefore(from) })}>
          {t('The tree before')}
        </a>
        <a class="button" href={linkTo('tree', { path, at: zxid })}>
          {t('The tree after')}
        </a>
        {!folded && action}
      </div>
    </div>
  );
}

function LoadedDifference({ id }: { id: string }) {
  return (
    <Loaded query={useQuery<ChangeDetail>(`/changes/${id}`)}>
      {(detail) => <DataDifference {...detail} />}
    </Loaded>
  );
}

function DataDifference({ change, before, after }: ChangeDetail) {
  const [from, to] = [comparable(useUnpacked(before)), comparable(useUnpacked(after))];
  if (change.type === 'setAcl') return <p class="muted">{t('Only the ACL changed.')}</p>;
  const missing = [before, after].find(({ state }) => state === 'hidden' || state === 'unknown');
  if (missing !== undefined) {
    return (
      <div class="stack">
        <p class="muted">
          {missing.state === 'hidden'
            ? t('You have no permission to read the data of that time.')
            : t('The earlier data was not found in the log.')}
        </p>
        {to !== '' && <Code label={t('Data')} text={to} />}
      </div>
    );
  }
  if (from === '' && to === '') return <p class="muted">{t('This znode has no data.')}</p>;
  return <Difference label={t('Old and new data')} from={from} to={to} />;
}

/** Returns the text in gzip data once it is unpacked, and any other data as it is. */
function useUnpacked(packed: ZnodeData): ZnodeData {
  const [result, setResult] = useState<{ of: string | null; text: string | undefined }>();
  useEffect(() => {
    const bytes = decode(packed);
    if (isGzip(bytes)) void gunzip(bytes).then((text) => setResult({ of: packed.data, text }));
  }, [packed.data]);
  const text = result?.of === packed.data ? result.text : undefined;
  return text === undefined ? packed : { data: text, encoding: 'utf8' };
}
