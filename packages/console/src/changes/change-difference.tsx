import type { Change, ChangeDetail, FormerZnode, ZnodeData } from '@meerkat/api';
import type { ComponentChildren } from 'preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import { aclLine } from '../base/acl-lines.ts';
import { linkTo } from '../base/route.ts';
import { zxidBefore } from '../base/zxids.ts';
import { decode, gunzip, isGzip } from '../content/bytes.ts';
import { Code } from '../content/code.tsx';
import { indented, textOf } from '../content/compare.ts';
import { Difference } from '../content/difference.tsx';
import { znodeUrl } from '../data/request.ts';
import { useQuery } from '../data/use-query.ts';
import { t } from '../language/translate.ts';
import { Failure } from '../widgets/failure.tsx';
import { Loaded } from '../widgets/loaded.tsx';
import { Prose } from '../widgets/values.tsx';

/** The data or the ACL before and after a change, and links to the tree of those times. */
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
          <Prose text={t('The id of this change is `{change}`.', folded)} />
        </p>
      ) : change.type === 'setAcl' ? (
        <AclDifference {...change} />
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

function AclDifference({ path, zxid }: Change) {
  const before = useQuery<FormerZnode>(znodeUrl(path, { at: zxidBefore(zxid) }));
  const after = useQuery<FormerZnode>(znodeUrl(path, { at: zxid }));
  const linesOf = ({ acl }: FormerZnode) => acl.map(aclLine).join('\n');
  const show = (old: FormerZnode, next: FormerZnode) => {
    const [from, to] = [linesOf(old), linesOf(next)];
    return from === to && old.acl.some(({ scheme }) => scheme === 'digest') ? (
      <>
        <p class="muted">{t('At most a password differs. Its hash is not shown.')}</p>
        <Code label={t('ACL')} text={to} />
      </>
    ) : (
      <Difference label={t('Old and new ACL')} from={from} to={to} />
    );
  };
  if (before.error === undefined) {
    return (
      <Loaded query={before}>
        {(old) => <Loaded query={after}>{(next) => show(old, next)}</Loaded>}
      </Loaded>
    );
  }
  return (
    <>
      <p class="muted">{t('The earlier ACL is not known.')}</p>
      <Failure error={before.error} />
      {after.data && <Code label={t('ACL')} text={linesOf(after.data)} />}
    </>
  );
}

function DataDifference({ before, after }: ChangeDetail) {
  const [old, next] = [useUnpacked(before), useUnpacked(after)];
  // Different gzip data can have the same text.
  const isSameText = old === next && before.data !== after.data;
  const [from, to] = useMemo(
    () => [(!isSameText && old) || textOf(before), (!isSameText && next) || textOf(after)],
    [before, after, old, next],
  );
  const missing = [before, after].find(({ state }) => state === 'hidden' || state === 'unknown');
  if (missing !== undefined) {
    return (
      <div class="stack">
        <p class="muted">
          {missing.state === 'hidden'
            ? t('You have no permission to read the data of that time.')
            : t('The earlier data was not found in the log.')}
        </p>
        {to !== '' && <Code label={t('Data')} text={indented(to)} />}
      </div>
    );
  }
  if (from === '' && to === '') return <p class="muted">{t('This znode has no data.')}</p>;
  return <Difference label={t('Old and new data')} from={from} to={to} />;
}

/** Returns the text in gzip data once it is unpacked, and undefined for other data. */
function useUnpacked(packed: ZnodeData): string | undefined {
  const [result, setResult] = useState<{ of: string | null; text: string | undefined }>();
  useEffect(() => {
    const bytes = decode(packed);
    if (isGzip(bytes)) void gunzip(bytes).then((text) => setResult({ of: packed.data, text }));
  }, [packed.data]);
  return result?.of === packed.data ? result.text : undefined;
}
