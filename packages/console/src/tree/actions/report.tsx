import type { ImportEntry, ImportReport, ValueStart } from '@meerkat/api';
import { decode } from '../../content/bytes.ts';
import { formatBytes } from '../../language/format.ts';
import { type PlainText, t } from '../../language/translate.ts';
import { InexactNotice } from '../../widgets/inexact-notice.tsx';
import { Scroller } from '../../widgets/layout.tsx';
import { Badge, Notice } from '../../widgets/status.tsx';

const reasons: Record<NonNullable<ImportEntry['reason']>, PlainText> = {
  differs: 'has other data',
  ephemeral: 'ephemeral',
  unreadable: 'no access',
  noParent: 'has no parent',
  maskedAcl: 'ACL is masked',
  reserved: 'reserved',
  readers: 'would get more readers',
  sourceChanged: 'changed during the export',
};

const verbs = { conflict: 'conflict', change: 'set', create: 'create' } as const;
const tones = { conflict: 'critical', change: 'info', create: 'ok' } as const;

/** The result of a dry run, with the conflicts first. */
export function Report({ report }: { report: ImportReport }) {
  const entries = Object.keys(tones).flatMap((kind) =>
    report.entries.filter(({ action }) => action === kind),
  );
  return (
    <>
      <Notice tone={report.conflicts > 0 ? 'critical' : 'info'} isAlert={report.conflicts > 0}>
        {t(
          '{created} to create, {changed} to change, {unchanged} unchanged, {conflicts} in conflict.',
          report,
        )}
        {report.conflicts > 0 && <> {t('Nothing can be written while there is a conflict.')}</>}
      </Notice>
      {!report.isExact && <InexactNotice />}
      {report.notes.map((note) => (
        <Notice key={note} tone="warning">
          <span lang="en">{note}</span>
        </Notice>
      ))}
      {entries.length > 0 && (
        <Scroller label={t('Preview')}>
          <ul class="preview">
            {entries.map(({ path, action, reason, detail, present, imported }) => (
              <li key={`${action} ${path} ${detail}`} class="controls apart">
                <span>
                  <code>{path}</code>
                  {(!reason || reason === 'maskedAcl' || reason === 'readers') && detail && (
                    <small lang="en"> {detail}</small>
                  )}
                </span>
                <Badge tone={tones[action]}>{reason ? t(reasons[reason]) : t(verbs[action])}</Badge>
                {present && imported && (
                  <pre class="code difference">
                    <del>− {startOf(present)}</del>
                    <ins>+ {startOf(imported)}</ins>
                  </pre>
                )}
              </li>
            ))}
          </ul>
        </Scroller>
      )}
    </>
  );
}

function startOf(value: ValueStart): string {
  const isCut = decode(value).length < value.bytes;
  const form = value.encoding === 'base64' ? 'base64: ' : '';
  return `${form}${value.data ?? ''}${isCut ? ` … (${formatBytes(value.bytes)})` : ''}`;
}
