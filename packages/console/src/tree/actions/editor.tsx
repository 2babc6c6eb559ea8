import type { Znode } from '@meerkat/api';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { useServerNow } from '../../base/clock.ts';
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

/** Edits the data of a znode. A save never replaces a version that the user has not seen. */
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
          <Button onClick={() => draft.set(undefined)}>{t('Cancel')}</Button>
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
  const { czxid, version } = (edited.theirs ?? original).stat;
  const url = znodeUrl(original.path);
  // The user can cancel this edit, and begin another one, before the server answers.
  const finish = (next?: Draft): void => {
    if (draft.value === edited) draft.set(next);
  };
  // A znode that was deleted and created again can have the same version.
  const current = await getJson<Znode>(url);
  if (current.stat.czxid !== czxid) return finish({ ...edited, theirs: current });
  try {
    const body = fromEditable({ ...toEditable(original), text });
    await send('PUT', url, body, { 'if-match': `"${version}"` });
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
          <Prose
            text={t(
              '`{path}` changed {age} (version {theirs}; you edited version {yours}). Compare, then replace that version or cancel.',
              facts,
            )}
          />
        </Notice>
      </div>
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
