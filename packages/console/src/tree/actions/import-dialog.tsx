import type { ImportReport, Znode } from '@meerkat/api';
import { useState } from 'preact/hooks';
import { navigate } from '../../base/navigation.ts';
import { normalisePath } from '../../base/paths.ts';
import { linkTo } from '../../base/route.ts';
import { isGzip } from '../../content/bytes.ts';
import { t } from '../../language/translate.ts';
import { Switch } from '../../widgets/buttons.tsx';
import { WriteDialog } from '../../widgets/dialog.tsx';
import { Field } from '../../widgets/fields.tsx';
import { Report } from './report.tsx';
import { importSubtree } from './transfer.ts';

interface Form {
  readonly file?: File | undefined;
  readonly path: string;
  readonly overwrite: boolean;
  readonly ignoreAcls: boolean;
}

/** Imports a file. Every change of the form needs a new dry run before anything is written. */
export function ImportDialog({ znode, onClose }: { znode: Znode; onClose: () => void }) {
  const [form, setForm] = useState<Form>({ path: znode.path, overwrite: false, ignoreAcls: false });
  const [tried, setTried] = useState<{ form: Form; report: ImportReport }>();
  const report = tried?.form === form ? tried.report : undefined;
  const dryRun = report?.conflicts !== 0;
  const change = (part: Partial<Form>) => setForm({ ...form, ...part });
  const submit = async () => {
    const { file, ...options } = form;
    const path = normalisePath(form.path);
    // Reading the file as text would replace the bytes that are not UTF-8.
    const lines = (await file?.arrayBuffer()) ?? '';
    if (lines !== '' && isGzip(new Uint8Array(lines))) {
      throw new Error(t('The file is compressed with gzip. Unpack it first.'));
    }
    const result = await importSubtree(lines, { ...options, path, dryRun });
    if (!result.applied) return setTried({ form, report: result });
    onClose();
    navigate(linkTo('tree', { path }));
  };
  return (
    <WriteDialog
      title={t('Import')}
      submitText={dryRun ? t('Preview') : t('Import')}
      canSubmit={form.file !== undefined}
      onSubmit={submit}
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
