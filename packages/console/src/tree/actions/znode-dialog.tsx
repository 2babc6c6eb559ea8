import type { Znode } from '@meerkat/api';
import { useState } from 'preact/hooks';
import { AclSummary, useAcl } from '../../content/acl.tsx';
import { Code } from '../../content/code.tsx';
import { indented, textOf } from '../../content/compare.ts';
import type { Job } from '../../data/job.ts';
import { RequestError } from '../../data/request.ts';
import { t } from '../../language/translate.ts';
import { Button } from '../../widgets/buttons.tsx';
import { type FormDialogProps, WriteDialog } from '../../widgets/dialog.tsx';
import { Notice } from '../../widgets/status.tsx';
import { Prose } from '../../widgets/values.tsx';
import { differenceOf, expecting, type Seen, withoutValue } from './seen.ts';

/** The properties of a dialog that changes a znode. It outlives the znode. */
export interface ZnodeDialogProps {
  /** The znode as it was when the dialog opened. */
  readonly znode: Znode;
  /** The znode as it is now. */
  readonly present: Znode | 'missing' | 'unreadable';
  readonly onClose: () => void;
}

/** The znode for which the writes of a dialog hold. */
export interface Subject extends ZnodeDialogProps {
  readonly seen: Seen;
  readonly accept: (seen: Seen) => void;
  /** The headers that make a write conditional. */
  readonly headers: Record<string, string>;
}

/** Keeps what the user has seen of the znode of a dialog. */
export function useSubject(props: ZnodeDialogProps, first = withoutValue(props.znode)): Subject {
  const [seen, accept] = useState(first);
  return { ...props, seen, accept, headers: expecting(seen) };
}

/** A form that cannot be submitted while its znode is not the one that the user has seen. */
export function ZnodeDialog({
  subject,
  ...props
}: Omit<FormDialogProps, 'onClose'> & { subject: Subject }) {
  const { znode, present, seen, onClose } = subject;
  const isSame = typeof present !== 'string' && differenceOf(seen, present.stat) === undefined;
  const submit = (job: Job) =>
    props.onSubmit(job).catch((error: unknown) => {
      const { code, written } = RequestError.of(error).body;
      if (code !== 'BADVERSION' || written) throw error;
      throw new Error(t('`{path}` has changed meanwhile, so nothing is written.', znode));
    });
  return (
    <WriteDialog
      {...props}
      obstacle={isSame ? undefined : <Obstacle {...subject} />}
      onSubmit={submit}
      onClose={onClose}
    />
  );
}

/** Says in what way a znode is no longer the one that was seen. */
export const differenceTexts = {
  identity: '`{path}` was deleted and created again.',
  acl: '`{path}` has another ACL now.',
  value: '`{path}` has another value now.',
  missing: '`{path}` has been deleted meanwhile.',
  unreadable: 'You can no longer read `{path}`.',
} as const;

function Obstacle({ znode, present, seen, accept }: Subject) {
  const acl = useAcl(typeof present === 'string' ? undefined : present).data?.acl;
  const difference = typeof present === 'string' ? present : differenceOf(seen, present.stat);
  const warning = <Prose text={t(differenceTexts[difference ?? 'value'], znode)} />;
  if (typeof present === 'string') {
    return (
      <Notice tone="warning" isAlert>
        {warning}
      </Notice>
    );
  }
  // A value that changes all the time could never be confirmed.
  const isBusy = difference === 'value';
  const keepsValue = seen.version !== undefined && !isBusy;
  const goOn = (
    <Button
      needsOwnPress
      disabled={acl === undefined}
      onClick={() => accept(keepsValue ? present.stat : withoutValue(present))}
    >
      {isBusy ? t('Go on with any value') : t('Go on with this znode')}
    </Button>
  );
  return (
    <>
      <Notice tone="warning" isAlert action={goOn}>
        {warning}
      </Notice>
      <small>{t('The znode is now:')}</small>
      {present.data && <Code label={t('Present data')} text={indented(textOf(present))} />}
      {acl && <AclSummary acl={acl} />}
    </>
  );
}
