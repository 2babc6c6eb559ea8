import type { ComponentChildren } from 'preact';
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { useWriteButton } from '../data/access.ts';
import { useAction } from '../data/use-action.ts';
import { t } from '../language/translate.ts';
import { Button } from './buttons.tsx';
import { Failure } from './failure.tsx';
import { Notice } from './status.tsx';

interface DialogProps {
  title: string;
  onClose: () => void;
  children: ComponentChildren;
}

/** A modal dialog. The browser keeps the focus inside, closes it on Esc and restores the focus. */
export function Dialog({ title, onClose, children }: DialogProps) {
  const element = useRef<HTMLDialogElement>(null);
  const titleId = useId();
  useLayoutEffect(() => {
    const dialog = element.current;
    dialog?.showModal();
    dialog?.querySelector('input')?.focus();
    return () => dialog?.close();
  }, []);
  return (
    <dialog
      ref={element}
      aria-labelledby={titleId}
      // A file input sends the same event when its picker is cancelled.
      onCancel={(event) => event.target === element.current && onClose()}
    >
      <div class="dialog-title">
        <h2 id={titleId}>{title}</h2>
        <Button look="quiet" icon="close" label={t('Close')} onClick={onClose} />
      </div>
      <div class="stack">{children}</div>
    </dialog>
  );
}

interface FormDialogProps extends DialogProps {
  submitText: string;
  isDangerous?: boolean;
  canSubmit?: boolean;
  /** A failure is shown in the dialog. */
  onSubmit: () => Promise<void>;
}

/** A dialog with a form and its two buttons. */
export function FormDialog({ canSubmit = true, ...props }: FormDialogProps) {
  const action = useAction();
  const submit = (event: Event) => {
    event.preventDefault();
    action.run(props.onSubmit);
  };
  return (
    <Dialog title={props.title} onClose={props.onClose}>
      <form class="stack" aria-busy={action.isRunning} onSubmit={submit}>
        {props.children}
        <Failure error={action.error} />
        <div class="controls end">
          <Button onClick={props.onClose}>{t('Cancel')}</Button>
          <Button look={props.isDangerous ? 'danger' : 'primary'} disabled={!canSubmit}>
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

/** A button that changes something after a dialog has described the effect. */
export function ConfirmedButton(props: {
  text: string;
  onConfirm: () => Promise<unknown>;
  children: ComponentChildren;
}) {
  const { text } = props;
  const [isAsking, setAsking] = useState(false);
  const close = () => setAsking(false);
  return (
    <>
      <Button {...useWriteButton()} onClick={() => setAsking(true)}>
        {text}
      </Button>
      {isAsking && (
        <WriteDialog
          title={text}
          submitText={text}
          isDangerous
          onSubmit={() => props.onConfirm().then(close)}
          onClose={close}
        >
          <p>{props.children}</p>
        </WriteDialog>
      )}
    </>
  );
}
