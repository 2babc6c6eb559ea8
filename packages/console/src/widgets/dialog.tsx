import type { ComponentChildren } from 'preact';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { useStore } from '../base/store.ts';
import { useWriteButton } from '../data/access.ts';
import { type Job, lateOutcome } from '../data/job.ts';
import type { RequestError } from '../data/request.ts';
import { useAction } from '../data/use-action.ts';
import { warnBeforeLeaving } from '../data/visitor.ts';
import { t } from '../language/translate.ts';
import { Button, ignoreHeldEnter } from './buttons.tsx';
import { Failure } from './failure.tsx';
import { Progress } from './job-progress.tsx';
import { type DialogProps, Modal } from './modal.tsx';
import { Notice } from './status.tsx';
import { UndoButton } from './undo-button.tsx';

/** A modal dialog in the language of the console. */
export function Dialog(props: DialogProps) {
  return <Modal {...props} closeLabel={t('Close')} />;
}

/** Shows the end of a job whose own dialog is gone. */
export function LateOutcomeDialog() {
  const outcome = useStore(lateOutcome);
  if (outcome === undefined) return null;
  const close = () => lateOutcome.set(undefined);
  return outcome === 'complete' ? (
    <Dialog title={t('Too late to cancel')} onClose={close}>
      <Notice tone="warning" isAlert>
        {t('The whole change is written. A superuser can undo it in Changes.')}
      </Notice>
    </Dialog>
  ) : (
    <Dialog title={t('The change has stopped')} onClose={close}>
      <StoppedWrite error={outcome} onLeave={close} />
    </Dialog>
  );
}

/** A failure, with the undo of the part that is written. */
function StoppedWrite({
  error,
  onLeave,
}: {
  error: RequestError | undefined;
  onLeave: () => void;
}) {
  const change = error?.body.change;
  const undo = change && (
    <UndoButton target={{ change }} text={t('Undo this part')} onLeave={onLeave} />
  );
  return <Failure error={error} action={undo} />;
}

/** The properties of a dialog with a form. */
export interface FormDialogProps extends DialogProps {
  submitText: string;
  isDangerous?: boolean;
  canSubmit?: boolean;
  /** Says why the form cannot be submitted. A running job does not show it: it may be its cause. */
  obstacle?: ComponentChildren;
  /** A failure is shown in the dialog. */
  onSubmit: (job: Job) => Promise<void>;
}

/**
 * A dialog with a form and its two buttons. While a job runs, each way to close it stops that job
 * instead, and the dialog stays to show the answer.
 */
export function FormDialog({ canSubmit = true, obstacle, ...props }: FormDialogProps) {
  const action = useAction();
  useLayoutEffect(() => (action.isRunning ? warnBeforeLeaving() : undefined), [action.isRunning]);
  const submit = (event: Event) => {
    event.preventDefault();
    action.run(props.onSubmit);
  };
  const form = useRef<HTMLFormElement>(null);
  const hasNews = action.error !== undefined || action.progress !== undefined || Boolean(obstacle);
  // A long preview, which may arrive later, must not push the news out of sight.
  useEffect(() => {
    if (!hasNews || form.current === null) return undefined;
    const observer = new ResizeObserver(() =>
      form.current?.lastElementChild?.scrollIntoView({ block: 'nearest' }),
    );
    observer.observe(form.current);
    return () => observer.disconnect();
  }, [hasNews]);
  const cancel = () => void (action.cancel() || props.onClose());
  return (
    <Dialog title={props.title} onClose={cancel}>
      <form
        ref={form}
        class="stack"
        aria-busy={action.isRunning}
        onSubmit={submit}
        onKeyDown={ignoreHeldEnter}
      >
        {props.children}
        {!action.isRunning && obstacle}
        <Progress action={action} />
        <StoppedWrite error={action.error} onLeave={props.onClose} />
        <div class="controls end">
          <Button needsOwnPress onClick={cancel}>
            {t('Cancel')}
          </Button>
          <Button
            look={props.isDangerous ? 'danger' : 'primary'}
            needsOwnPress
            disabled={!canSubmit || Boolean(obstacle)}
          >
            {props.submitText}
          </Button>
        </div>
      </form>
    </Dialog>
  );
}

/** A form that changes something. It cannot be submitted once "Allow changes" has ended. */
export function WriteDialog({ canSubmit = true, children, ...props }: FormDialogProps) {
  const { disabled, label } = useWriteButton();
  return (
    <FormDialog {...props} canSubmit={canSubmit && !disabled}>
      {children}
      {disabled && <Notice tone="warning">{label}</Notice>}
    </FormDialog>
  );
}

/** A button that changes something after a dialog, which keeps its first text and its effect. */
export function ConfirmedButton(props: {
  text: string;
  onConfirm: () => Promise<unknown>;
  children: ComponentChildren;
}) {
  const { text } = props;
  const [asked, setAsked] = useState<typeof props>();
  const close = () => setAsked(undefined);
  return (
    <>
      <Button {...useWriteButton()} onClick={() => setAsked(props)}>
        {text}
      </Button>
      {asked && (
        <WriteDialog
          title={text}
          submitText={text}
          isDangerous
          onSubmit={() => asked.onConfirm().then(close)}
          onClose={close}
        >
          <p>{asked.children}</p>
        </WriteDialog>
      )}
    </>
  );
}
