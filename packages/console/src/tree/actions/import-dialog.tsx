import type { ImportReport, Znode } from '@meerkat/api';
import { apiLimits } from '@meerkat/api/transfer';
import { useState } from 'preact/hooks';
import { navigate } from '../../base/navigation.ts';
import { normalisePath } from '../../base/paths.ts';
import { linkTo, withQuery } from '../../base/route.ts';
import { Code } from '../../content/code.tsx';
import { indented, textOf } from '../../content/compare.ts';
import type { Job } from '../../data/job.ts';
import { send, znodeUrl } from '../../data/request.ts';
import { useQuery } from '../../data/use-query.ts';
import { t } from '../../language/translate.ts';
import { Switch } from '../../widgets/buttons.tsx';
import { Field } from '../../widgets/fields.tsx';
import { importLimitText, requireExportFile, requirePathCharacters } from './form-problems.ts';
import { Report } from './report.tsx';
import { useTransfer } from './transfer.ts';
import { useSubject, ZnodeDialog, type ZnodeDialogProps } from './znode-dialog.tsx';

interface Form {
  readonly file?: File | undefined;
  readonly path: string;
  readonly overwrite?: boolean;
  readonly ignoreAcls?: boolean;
  readonly acceptChanges?: boolean;
}

/** Imports a file. Every change of the form needs a new dry run before anything is written. */
export function ImportDialog(props: ZnodeDialogProps) {
  const { znode } = props;
  const subject = useSubject(props);
  const [form, setForm] = useState<Form>({ path: znode.path });
  const change = (part: Partial<Form>) => setForm({ ...form, ...part });
  const path = normalisePath(form.path);
  const { report, refusal, isReady, submit } = useTransfer(form, async (step, job) => {
    const { file, ...options } = form;
    requirePathCharacters(path);
    const url = withQuery('/import', { ...options, path, ...step });
    // Of another path, the user has seen only the preview.
    const headers = { ...(path === znode.path && subject.headers), ...job.headers() };
    return send<ImportReport>('POST', url, await linesOf(file), headers);
  });
  const onSubmit = async (job: Job) => {
    const result = await submit(job);
    if (result === undefined) return;
    job.onWritten({
      text: t('Imported the file into `{path}`.', { path }),
      change: result.change,
      path,
    });
    props.onClose();
    navigate(linkTo('tree', { path }));
  };
  const isChanged = report?.entries.some(({ reason }) => reason === 'sourceChanged');
  return (
    <ZnodeDialog
      subject={subject}
      title={t('Import')}
      submitText={isReady ? t('Import') : t('Preview')}
      canSubmit={form.file !== undefined}
      onSubmit={onSubmit}
    >
      <label class="field">
        {t('Exported file')}
        <input type="file" onChange={(event) => change({ file: event.currentTarget.files?.[0] })} />
      </label>
      <Field label={t('Path of its root')} value={form.path} onInput={(path) => change({ path })} />
      <div>
        {(isChanged || form.acceptChanges ? switches : switches.slice(0, -1)).map(
          ([name, label]) => (
            <Switch
              key={name}
              label={t(label)}
              isOn={form[name] ?? false}
              onChange={(isOn) => change({ [name]: isOn })}
            />
          ),
        )}
      </div>
      {report && <Report report={report} />}
      {refusal?.changedPath && <PresentValue path={refusal.changedPath} />}
    </ZnodeDialog>
  );
}

const switches = [
  ['overwrite', 'Replace the data of existing znodes'],
  ['ignoreAcls', 'Ignore ACLs: new znodes are open to anyone'],
  ['acceptChanges', 'Take the file although its source changed during the export'],
] as const;

/** The preview has only the beginnings of the first values. */
function PresentValue({ path }: { path: string }) {
  const { data: znode } = useQuery<Znode>(znodeUrl(path));
  if (!znode?.data || znode.path !== path) return null;
  const label = t('Present data of {path}', { path });
  return (
    <>
      <small>{label}</small>
      <Code label={label} text={indented(textOf(znode))} />
    </>
  );
}

/** Returns bytes, since reading the file as text would replace those that are not UTF-8. */
async function linesOf(file: Blob = new Blob()): Promise<ArrayBuffer> {
  if (file.size > apiLimits.importBytesMax) throw new Error(importLimitText());
  const bytes = await file.arrayBuffer();
  requireExportFile(new Uint8Array(bytes));
  return bytes;
}
