import type { ComponentChildren } from 'preact';
import { openDialog } from '../data/access.ts';
import type { RequestError } from '../data/request.ts';
import { type PlainText, t } from '../language/translate.ts';
import { Button } from './buttons.tsx';
import { Notice } from './status.tsx';
import { Prose } from './values.tsx';

/** The server's messages are in English. These titles give their gist in the user's language. */
const titles: Readonly<Record<number, PlainText>> = {
  400: 'The input is not valid.',
  401: 'You need to sign in.',
  403: 'You have no permission.',
  404: 'Not found.',
  409: 'Existing znodes are in the way.',
  410: 'This member no longer has that state.',
  412: 'The znode has changed meanwhile.',
  413: 'The request is too large.',
  429: 'Too many requests.',
  503: 'This member cannot answer now.',
};

const titlesByCode: Readonly<Record<string, PlainText>> = {
  NOHANDOVER: 'The leader has not changed.',
  CANCELLED: 'Cancelled.',
  CANNOTUNDO: 'This change cannot be undone.',
};

/** Says what failed, why, and what to do. Shows nothing without an error. */
export function Failure({
  error,
  action,
}: {
  error: RequestError | undefined;
  action?: ComponentChildren;
}) {
  if (error === undefined) return null;
  const { status, body } = error;
  const gist = body.code === undefined ? undefined : (titlesByCode[body.code] ?? titles[status]);
  const title = body.written ? 'Only a part is written.' : gist;
  // Advice on URLs is for programs. The user of a form cannot follow it.
  const hint = <Prose text={body.hint?.replace(/^(\/api\/v1\/|In a URL,).*/, '') ?? ''} />;
  const signIn = <Button onClick={() => openDialog.set('signIn')}>{t('Sign in')}</Button>;
  return (
    <Notice
      tone={error.isTemporary || title === 'Cancelled.' ? 'warning' : 'critical'}
      isAlert
      action={status === 401 || body.hint?.startsWith('Sign in') ? signIn : action}
    >
      {title && <strong>{t(title)} </strong>}
      <span lang={body.code && 'en'}>
        {title !== 'Cancelled.' && <Prose text={body.message ?? ''} />}
        {body.written || title === 'Cancelled.' ? <> {hint}</> : <small>{hint}</small>}
      </span>
    </Notice>
  );
}
