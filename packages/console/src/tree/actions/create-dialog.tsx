import type { Written, Znode } from '@meerkat/api';
import { childPath } from '@meerkat/protocol';
import { useContext, useState } from 'preact/hooks';
import { navigate } from '../../base/navigation.ts';
import { linkTo } from '../../base/route.ts';
import { Visit } from '../../data/access.ts';
import { send, znodeUrl } from '../../data/request.ts';
import { t } from '../../language/translate.ts';
import { Choice } from '../../widgets/buttons.tsx';
import { WriteDialog } from '../../widgets/dialog.tsx';
import { Field } from '../../widgets/fields.tsx';

const creator = { scheme: 'auth', id: '', permissions: 'cdrwa' };
const acls = {
  open: undefined,
  readable: [creator, { scheme: 'world', id: 'anyone', permissions: 'r' }],
  private: [creator],
};

/** Creates a child. Znodes do not inherit ACLs, so the dialog states the new one. */
export function CreateDialog({ znode, onClose }: { znode: Znode; onClose: () => void }) {
  const isSignedIn = Boolean(useContext(Visit).visitor?.identity);
  const [name, setName] = useState('');
  const [data, setData] = useState('');
  const [mode, setMode] = useState('persistent');
  const [access, setAccess] = useState<keyof typeof acls>(isSignedIn ? 'private' : 'open');
  const create = async () => {
    if (/^\.\.?$|\//.test(name))
      throw new Error(t('A name cannot contain a slash, or be “.” or “..”.'));
    const body = { data, mode, acl: acls[access] };
    const { path } = await send<Written>('PUT', znodeUrl(childPath(znode.path, name)), body, {
      'if-none-match': '*',
    });
    onClose();
    navigate(linkTo('tree', { path }));
  };
  return (
    <WriteDialog
      title={t('New child of {path}', znode)}
      submitText={t('Create')}
      canSubmit={name !== ''}
      onSubmit={create}
      onClose={onClose}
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
    </WriteDialog>
  );
}
