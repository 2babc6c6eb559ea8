import type { Written } from '@meerkat/api';
import { childPath } from '@meerkat/protocol';
import { useContext, useState } from 'preact/hooks';
import { navigate } from '../../base/navigation.ts';
import { linkTo } from '../../base/route.ts';
import { Visit } from '../../data/access.ts';
import { RequestError, send, znodeUrl } from '../../data/request.ts';
import { t } from '../../language/translate.ts';
import { Choice } from '../../widgets/buttons.tsx';
import { Field } from '../../widgets/fields.tsx';
import { existingPathError, requireName } from './form-problems.ts';
import { type Subject, useSubject, ZnodeDialog, type ZnodeDialogProps } from './znode-dialog.tsx';

const creator = { scheme: 'auth', id: '', permissions: 'cdrwa' };
const acls = {
  open: undefined,
  readable: [creator, { scheme: 'world', id: 'anyone', permissions: 'r' }],
  private: [creator],
};

/** Creates a child. Znodes do not inherit ACLs, so the dialog states the new one. */
export function CreateDialog(props: ZnodeDialogProps) {
  const { znode, onClose } = props;
  const subject = useSubject(props);
  const isSignedIn = Boolean(useContext(Visit).visitor?.identity);
  const [name, setName] = useState('');
  const [data, setData] = useState('');
  const [mode, setMode] = useState('persistent');
  const [access, setAccess] = useState<keyof typeof acls>(isSignedIn ? 'private' : 'open');
  const create = async () => {
    const path = await createChild(subject, name, { data, mode, acl: acls[access] });
    onClose();
    navigate(linkTo('tree', { path }));
  };
  return (
    <ZnodeDialog
      subject={subject}
      title={t('New child of {path}', znode)}
      submitText={t('Create')}
      canSubmit={name !== ''}
      onSubmit={create}
    >
      <Field label={t('Name')} value={name} onInput={setName} />
      <label class="field">
        {t('Data')}
        <textarea
          class="code"
          rows={5}
          spellcheck={false}
          value={data}
          onInput={(event) => setData(event.currentTarget.value)}
        />
      </label>
      <div class="controls apart">
        {t('Kind')}
        <Choice
          label={t('Kind')}
          value={mode}
          onChange={setMode}
          options={[
            ['persistent', t('Persistent')],
            ['sequential', t('Sequential')],
            ['container', t('Container')],
          ]}
        />
      </div>
      <div class="controls apart">
        {t('ACL')}
        {isSignedIn ? (
          <Choice
            label={t('ACL')}
            value={access}
            onChange={setAccess}
            options={[
              ['private', t('Only you')],
              ['readable', t('Anyone reads')],
              ['open', t('Open to anyone')],
            ]}
          />
        ) : (
          <span class="muted">{t('Open to anyone')}</span>
        )}
      </div>
    </ZnodeDialog>
  );
}

/** Returns the path of the new znode. */
async function createChild(parent: Subject, name: string, body: object): Promise<string> {
  requireName(name);
  const path = childPath(parent.znode.path, name);
  const headers = { 'if-none-match': '*', ...parent.headers };
  try {
    return (await send<Written>('PUT', znodeUrl(path), body, headers)).path;
  } catch (error) {
    throw RequestError.of(error).body.code === 'NODEEXISTS' ? existingPathError(path) : error;
  }
}
