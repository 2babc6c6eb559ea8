import type { Znode } from '@meerkat/api';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { useServerNow } from '../../base/clock.ts';
import { AclSummary, useAcl } from '../../content/acl.tsx';
import { Code } from '../../content/code.tsx';
import { indented } from '../../content/compare.ts';
import { Difference } from '../../content/difference.tsx';
import { type Draft, discardDraft, draft } from '../../content/draft.ts';
import { fromEditable, toEditable } from '../../content/editable.ts';
import { indentJson, jsonError, looksLikeJson } from '../../content/json.ts';
import { useWriteButton } from '../../data/access.ts';
import { getJson, RequestError, send, znodeUrl } from '../../data/request.ts';
import { useAction } from '../../data/use-action.ts';
import { formatAge } from '../../language/format.ts';
import { t } from '../../language/translate.ts';
import { Button, Switch } from '../../widgets/buttons.tsx';
import { Failure } from '../../widgets/failure.tsx';
import { Notice, Status } from '../../widgets/status.tsx';
import { Prose } from '../../widgets/values.tsx';
import { requireBase64 } from './form-problems.ts';
import { differenceOf, expecting } from './seen.ts';
import { differenceTexts } from './znode-dialog.tsx';

/** Edits the data of a znode. A save holds only for the znode that the user has seen. */
export function Editor({ edited }: { edited: Draft }) {
  const { original, theirs, text } = edited;
  const field = useRef<HTMLTextAreaElement>(null);
  const [showsChanges, setShowsChanges] = useState(false);
  const action = useAction();
  const write = useWriteButton();
  const before = useMemo(() => toEditable(original), [original]);
  const setText = (next: string) => draft.set({ ...edited, text: next });
  const submit = () => !write.disabled && action.run(() => save(edited));
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.isComposing) return;
    if (event.key === 'Escape') discardDraft();
    // A repeated key must not replace the other version unseen.
    if (!theirs && event.key === 'Enter' && (event.ctrlKey || event.metaKey)) submit();
  };
  useLayoutEffect(() => field.current?.focus(), []);
  return (
    <div class="stack">
      {theirs && <Conflict {...edited} theirs={theirs} />}
      {before.form === 'base64' && (
        <Notice tone="info">{t('This data is not plain text, so it is edited in base64.')}</Notice>
      )}
      <textarea
        ref={field}
        class="code"
        aria-label={t('Data')}
        spellcheck={false}
        rows={theirs ? 6 : 12}
        readOnly={action.isRunning}
        value={text}
        onInput={(event) => setText(event.currentTarget.value)}
        onKeyDown={onKeyDown}
      />
      {showsChanges && (
        <Difference label={t('Old and new data')} from={before.text} to={text} isVerbatim />
      )}
      <Failure error={action.error} />
      <div class="controls apart">
        <div class="controls">
          {looksLikeJson(text) && <JsonCheck text={text} onFormat={setText} />}
        </div>
        <div class="controls">
          <Switch label={t('Show changes')} isOn={showsChanges} onChange={setShowsChanges} />
          {theirs && (
            <Button {...write} look="danger" onClick={submit}>
              {t('Replace version {version}', { version: theirs.stat.version })}
            </Button>
          )}
          <Button onClick={discardDraft}>{t('Cancel')}</Button>
          {/* It stays, so that a further press meant for it lands on no other button. */}
          <Button
            {...write}
            disabled={write.disabled || theirs !== undefined}
            look="primary"
            onClick={submit}
          >
            {t('Save')}
          </Button>
        </div>
      </div>
    </div>
  );
}

async function save(edited: Draft): Promise<void> {
  const { original, text } = edited;
  const headers = { 'if-match': '*', ...expecting((edited.theirs ?? original).stat) };
  const url = znodeUrl(original.path);
  // The user can cancel this edit, and begin another one, before the server answers.
  const finish = (next?: Draft): void => {
    if (draft.value === edited) draft.set(next);
  };
  const body = fromEditable({ ...toEditable(original), text });
  if (body.encoding === 'base64') requireBase64(body.data ?? '');
  try {
    await send('PUT', url, body, headers);
    finish();
  } catch (error) {
    if (RequestError.of(error).body.code !== 'BADVERSION') throw error;
    finish({ ...edited, theirs: await getJson<Znode>(url) });
  }
}

function JsonCheck({ text, onFormat }: { text: string; onFormat: (text: string) => void }) {
  const reason = useMemo(() => jsonError(text), [text]);
  if (reason) return <Status tone="warning">{t('Not valid JSON: {reason}', { reason })}</Status>;
  return (
    <>
      <Button onClick={() => onFormat(indentJson(text))}>{t('Format')}</Button>
      <Status tone="ok">{t('Valid JSON')}</Status>
    </>
  );
}

function Conflict({ original, theirs, text }: Required<Draft>) {
  const from = toEditable(original).text;
  const nowMs = useServerNow();
  // A text that changed every second would be announced every second.
  const age = useMemo(() => formatAge(nowMs - theirs.stat.mtime), [theirs]);
  const warning = useRef<HTMLDivElement>(null);
  // Brings it into view in a low window, and takes the keyboard away from the buttons.
  useLayoutEffect(() => warning.current?.focus(), [theirs]);
  const acl = useAcl(theirs).data?.acl;
  const difference = differenceOf(original.stat, theirs.stat) ?? 'value';
  const facts = {
    path: original.path,
    age,
    theirs: theirs.stat.version,
    yours: original.stat.version,
  };
  return (
    <>
      <div ref={warning} tabIndex={-1}>
        <Notice tone="warning" isAlert>
          {difference !== 'value' && (
            <>
              <Prose text={t(differenceTexts[difference], original)} />{' '}
            </>
          )}
          {difference !== 'identity' && facts.theirs !== facts.yours && (
            <>
              <Prose
                text={t(
                  '`{path}` changed {age} (version {theirs}; you edited version {yours}).',
                  facts,
                )}
              />{' '}
            </>
          )}
          {t('Compare, then replace that version or cancel.')}
        </Notice>
      </div>
      {difference !== 'value' && acl && <AclSummary acl={acl} />}
      <div class="conflict">
        <div>
          <h2>{t('Original')}</h2>
          <Code label={t('Original')} text={indented(from)} />
        </div>
        <div>
          <h2>{t('Theirs')}</h2>
          <Difference label={t('Theirs')} from={from} to={toEditable(theirs).text} />
        </div>
        <div>
          <h2>{t('Yours')}</h2>
          <Difference label={t('Yours')} from={from} to={text} />
        </div>
      </div>
    </>
  );
}
