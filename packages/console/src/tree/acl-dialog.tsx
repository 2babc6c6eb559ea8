import type { Znode, ZnodeAcl } from '@meerkat/api';
import { useState } from 'preact/hooks';
import { aclLine, parseAclLine } from '../base/acl-lines.ts';
import { useWriteButton } from '../data/access.ts';
import { encodePath, type RequestError, send } from '../data/request.ts';
import { t } from '../language/translate.ts';
import { Button } from '../widgets/buttons.tsx';
import { WriteDialog } from '../widgets/dialog.tsx';
import { Notice } from '../widgets/status.tsx';
import { AclSummary } from './acl.tsx';

/** The button that edits an ACL. Its dialog keeps the version that was shown when it opened. */
export function EditAcl({ znode, shown }: { znode: Znode; shown: ZnodeAcl }) {
  const [original, setOriginal] = useState<ZnodeAcl>();
  const write = useWriteButton(znode.permissions.includes('a'));
  const close = () => setOriginal(undefined);
  return (
    <div class="controls">
      <Button {...write} icon="locks" onClick={() => setOriginal(shown)}>
        {t('Edit the ACL')}
      </Button>
      {original && <AclDialog path={znode.path} {...original} onClose={close} />}
    </div>
  );
}

function AclDialog({ path, acl, stat, onClose }: ZnodeAcl & { path: string; onClose: () => void }) {
  const [text, setText] = useState(acl.map(aclLine).join('\n'));
  // The warning is confirmed only for the text that has caused it.
  const [warned, setWarned] = useState<string>();
  const lockOut = warned === text;
  const lines = text.split('\n').filter((line) => line.trim() !== '');
  const entries = lines.flatMap((line) => parseAclLine(line) ?? []);
  const invalid = lines.find((line) => parseAclLine(line) === undefined);
  const put = (body: object) =>
    send('PUT', `/acls${encodePath(path)}`, body, { 'if-match': `${stat.aversion}` });
  const refused = (error: RequestError) => {
    if (error.body.code === 'LOCKOUT') return setWarned(text);
    if (error.body.code !== 'BADVERSION') throw error;
    throw new Error(t('The ACL has changed meanwhile. Cancel, and edit it again.'));
  };
  return (
    <WriteDialog
      title={t('ACL of {path}', { path })}
      submitText={lockOut ? t('Lock me out') : t('Save')}
      isDangerous={lockOut}
      canSubmit={entries.length > 0 && invalid === undefined}
      onSubmit={() => put({ acl: entries, lockOut }).then(onClose, refused)}
      onClose={onClose}
    >
      <label class="field">
        {t(
          'One scheme:id:cdrwa in each line, as in world:anyone:r. The hash x keeps the stored one.',
        )}
        <textarea
          class="code"
          rows={5}
          spellcheck={false}
          value={text}
          onInput={(event) => setText(event.currentTarget.value)}
        />
      </label>
      {entries.some(({ scheme }) => scheme === 'digest') && (
        <p class="muted">
          {t('A digest entry has the hash of user:password, never the password.')}
        </p>
      )}
      {invalid !== undefined && (
        <p class="muted">
          {t('“{line}” is no entry yet: it needs a scheme, an id, and letters of cdrwa.', {
            line: invalid,
          })}
        </p>
      )}
      <AclSummary acl={entries} />
      {lockOut && (
        <Notice tone="critical">{t('You would lose the right to read or to set the ACL.')}</Notice>
      )}
    </WriteDialog>
  );
}
