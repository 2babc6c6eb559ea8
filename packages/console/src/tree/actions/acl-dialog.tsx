import type { AclEntry } from '@meerkat/api';
import { useState } from 'preact/hooks';
import { aclLine, parseAclLine } from '../../base/acl-lines.ts';
import { AclSummary } from '../../content/acl.tsx';
import { encodePath, type RequestError, send } from '../../data/request.ts';
import { t } from '../../language/translate.ts';
import { Notice } from '../../widgets/status.tsx';
import { aclProblem } from './form-problems.ts';
import { useSubject, ZnodeDialog, type ZnodeDialogProps } from './znode-dialog.tsx';

/** Edits an ACL. That decides who reads the value, so it holds only for the value that was seen. */
export function AclDialog({ acl, ...props }: ZnodeDialogProps & { acl: readonly AclEntry[] }) {
  const { path, stat } = props.znode;
  const subject = useSubject(props, stat);
  const [text, setText] = useState(acl.map(aclLine).join('\n'));
  // The warning is confirmed only for the text that has caused it.
  const [warned, setWarned] = useState<string>();
  const lockOut = warned === text;
  const lines = text.split('\n').filter((line) => line.trim() !== '');
  const entries = lines.flatMap((line) => parseAclLine(line) ?? []);
  const invalid = lines.find((line) => parseAclLine(line) === undefined);
  const put = (body: object) =>
    send('PUT', `/acls${encodePath(path)}`, body, { 'if-match': '*', ...subject.headers });
  const refused = (error: RequestError) => {
    if (error.body.code === 'LOCKOUT') return setWarned(text);
    throw error.body.code === 'INVALIDACL' ? new Error(aclProblem(entries, acl)) : error;
  };
  return (
    <ZnodeDialog
      subject={subject}
      title={t('ACL of {path}', { path })}
      submitText={lockOut ? t('Lock me out') : t('Save')}
      isDangerous={lockOut}
      canSubmit={entries.length > 0 && invalid === undefined}
      onSubmit={() => put({ acl: entries, lockOut }).then(props.onClose, refused)}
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
    </ZnodeDialog>
  );
}
