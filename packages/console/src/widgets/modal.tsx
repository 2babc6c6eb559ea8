import type { ComponentChildren } from 'preact';
import { useId, useLayoutEffect, useRef } from 'preact/hooks';
import { Button } from './buttons.tsx';

/** The properties of all dialogs. */
export interface DialogProps {
  title: string;
  onClose: () => void;
  children: ComponentChildren;
}

/**
 * A modal dialog. The browser keeps the focus inside and restores it. Esc calls `onClose`, and the
 * dialog stays open for as long as it is rendered.
 */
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
      onKeyDown={(event) => event.key === 'Escape' && event.repeat && event.preventDefault()}
      onCancel={(event) => {
        // A file input sends the same event when its picker is cancelled.
        if (event.target !== element.current) return;
        event.preventDefault();
        onClose();
      }}
      // Browsers do not let a page prevent a second Esc.
      onClose={() => element.current?.isConnected && element.current.showModal()}
    >
      <div class="dialog-title">
        <h2 id={titleId}>{title}</h2>
        <Button look="quiet" icon="close" label={closeLabel} needsOwnPress onClick={onClose} />
      </div>
      <div class="stack">{children}</div>
    </dialog>
  );
}
