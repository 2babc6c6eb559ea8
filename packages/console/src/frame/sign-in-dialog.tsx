import type { SignInState } from '@meerkat/api';
import { useContext, useState } from 'preact/hooks';
import { discardDraft } from '../content/draft.ts';
import { hasOnlyCertificate, Visit } from '../data/access.ts';
import { localKey } from '../data/local-key.ts';
import { send } from '../data/request.ts';
import { useAction } from '../data/use-action.ts';
import { changeVisitor } from '../data/visitor.ts';
import { t } from '../language/translate.ts';
import { Button, Choice } from '../widgets/buttons.tsx';
import { CopyButton } from '../widgets/copy-button.tsx';
import { FormDialog } from '../widgets/dialog.tsx';
import { Failure } from '../widgets/failure.tsx';
import { Field } from '../widgets/fields.tsx';
import { Notice } from '../widgets/status.tsx';
import { Prose } from '../widgets/values.tsx';

/** Signs in with a credential of ZooKeeper, or signs out. Both load the console again. */
export function SignInDialog({ onClose }: { onClose: () => void }) {
  const { visitor } = useContext(Visit);
  const schemes = visitor?.schemes ?? [];
  const [scheme, setScheme] = useState(schemes[0] ?? 'digest');
  const [user, setUser] = useState('');
  const [secret, setSecret] = useState('');
  const isDigest = scheme === 'digest';
  const auth = isDigest ? `${user}:${secret}` : secret;
  const signIn = async () => {
    if (!discardDraft()) return;
    await changeVisitor(() => send('POST', '/sign-in', { scheme, auth }), { keepsAddress: true });
  };
  return (
    <FormDialog
      title={t('Sign in')}
      submitText={t('Sign in')}
      canSubmit={(isDigest ? user : secret) !== ''}
      onSubmit={signIn}
      onClose={onClose}
    >
      <p class="muted">
        {t('Use a credential of ZooKeeper. ACLs apply to the console as to any other client.')}
      </p>
      {visitor?.signInLink && !visitor.superuser && !visitor.identity && (
        <LinkNotice link={visitor.signInLink} />
      )}
      {visitor?.hasSuperuser === false && !visitor.superuser && (
        <p class="muted">
          <Prose
            text={t(
              'This server has no superuser. Set `DigestAuthenticationProvider.superDigest` to get one.',
            )}
          />
        </p>
      )}
      {visitor && <SignedIn visitor={visitor} />}
      {schemes.length > 1 && (
        <Choice
          label={t('Scheme')}
          value={scheme}
          options={schemes.map((name) => [name, name])}
          onChange={setScheme}
        />
      )}
      {isDigest && (
        <Field label={t('User')} value={user} onInput={setUser} autocomplete="username" />
      )}
      <Field
        label={isDigest ? t('Password') : t('Credential')}
        value={secret}
        onInput={setSecret}
        autocomplete="current-password"
      />
      {!isSecureContext && (
        <Notice tone="warning">
          {t('This page uses plain HTTP, so the password is sent unencrypted.')}
        </Notice>
      )}
    </FormDialog>
  );
}

/** The present identities, with the button that signs out if that has an effect. */
function SignedIn({ visitor }: { visitor: SignInState }) {
  const { identity, superuser, certificate } = visitor;
  const signOut = useAction();
  const leave = async () => {
    if (!discardDraft()) return;
    // The key applies again after the sign-out of another identity.
    if (!identity) return localKey.set('');
    await changeVisitor(() => send('DELETE', '/sign-in'), { keepsAddress: false });
  };
  return (
    <>
      {(identity || superuser) && !hasOnlyCertificate(visitor) && (
        <Notice
          tone="info"
          action={<Button onClick={() => signOut.run(leave)}>{t('Sign out')}</Button>}
        >
          {identity ? (
            <Prose text={t('You are signed in as `{scheme}:{user}`.', identity)} />
          ) : (
            t('You are signed in as the user that has started this server.')
          )}
        </Notice>
      )}
      {certificate !== undefined && (
        <Notice tone="info">
          <Prose
            text={t(
              'Your browser shows the certificate `{certificate}`. Its rights apply until you close the browser.',
              { certificate },
            )}
          />
        </Notice>
      )}
      <Failure error={signOut.error} />
    </>
  );
}

/** A page cannot open a file, so the user has to copy the link. */
function LinkNotice({ link }: { link: string }) {
  return (
    <Notice tone="info" action={<CopyButton text={link} label={t('Copy the link')} />}>
      <Prose
        text={t('If you have started this server, open `{link}` to be its superuser.', { link })}
      />
    </Notice>
  );
}
