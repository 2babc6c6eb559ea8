import type { ComponentChildren } from 'preact';
import { useId, useLayoutEffect, useRef } from 'preact/hooks';
import { Button } from './buttons.tsx';

/** The properties of all dialogs. */
export interface DialogProps {
  title: string;
  onClose: () => void;
  children: ComponentChildren;
}

/** A modal dialog. The browser keeps the focus inside, closes it on Esc and restores the focus. */
export function Modal({
  title,
  closeLabel,
  onClose,
  children,
}: DialogProps & { closeLabel: string }) {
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
        <Button look="quiet" icon="close" label={closeLabel} onClick={onClose} />
      </div>
      <div class="stack">{children}</div>
    </dialog>
  );
}
