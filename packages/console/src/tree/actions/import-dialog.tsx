import type { ImportReport, Znode } from '@meerkat/api';
import { useState } from 'preact/hooks';
import { navigate } from '../../base/navigation.ts';
import { normalisePath } from '../../base/paths.ts';
import { linkTo, withQuery } from '../../base/route.ts';
import { isGzip } from '../../content/bytes.ts';
import type { Job } from '../../data/job.ts';
import { send } from '../../data/request.ts';
import { t } from '../../language/translate.ts';
import { Switch } from '../../widgets/buttons.tsx';
import { WriteDialog } from '../../widgets/dialog.tsx';
import { Field } from '../../widgets/fields.tsx';
import { Report } from './report.tsx';
import { useTransfer } from './transfer.ts';

interface Form {
  readonly file?: File | undefined;
  readonly path: string;
  readonly overwrite: boolean;
  readonly ignoreAcls: boolean;
}

/** Imports a file. Every change of the form needs a new dry run before anything is written. */
export function ImportDialog({ znode, onClose }: { znode: Znode; onClose: () => void }) {
  const [form, setForm] = useState<Form>({ path: znode.path, overwrite: false, ignoreAcls: false });
  const change = (part: Partial<Form>) => setForm({ ...form, ...part });
  const path = normalisePath(form.path);
  const { report, isReady, submit } = useTransfer(form, async (parameters, job) => {
    const { file, ...options } = form;
    // Reading the file as text would replace the bytes that are not UTF-8.
    const lines = (await file?.arrayBuffer()) ?? '';
    if (lines !== '' && isGzip(new Uint8Array(lines))) {
      throw new Error(t('The file is compressed with gzip. Unpack it first.'));
    }
    const url = withQuery('/import', { ...options, path, ...parameters });
    return send<ImportReport>('POST', url, lines, job.headers());
  });
  const onSubmit = async (job: Job) => {
    if (!(await submit(job))) return;
    onClose();
    navigate(linkTo('tree', { path }));
  };
  return (
    <WriteDialog
      title={t('Import')}
      submitText={isReady ? t('Import') : t('Preview')}
      canSubmit={form.file !== undefined}
      onSubmit={onSubmit}
      onClose={onClose}
    >
      <label class="field">
        {t('Exported file')}
        <input type="file" onChange={(event) => change({ file: event.currentTarget.files?.[0] })} />
      </label>
      <Field label={t('Path of its root')} value={form.path} onInput={(path) => change({ path })} />
      <div>
        <Switch
          label={t('Replace the data of existing znodes')}
          isOn={form.overwrite}
          onChange={(overwrite) => change({ overwrite })}
        />
        <Switch
          label={t('Ignore ACLs: new znodes are open to anyone')}
          isOn={form.ignoreAcls}
          onChange={(ignoreAcls) => change({ ignoreAcls })}
        />
      </div>
      {report && <Report report={report} />}
    </WriteDialog>
  );
}
