import { Icon, type IconName } from '@meerkat/console/shared';
import type { ComponentChildren } from 'preact';
import { useId, useLayoutEffect, useRef } from 'preact/hooks';

interface MenuProps {
  title: string;
  /** The place in the window that the menu opens beside. */
  anchor: DOMRect;
  onClose: () => void;
  children: ComponentChildren;
}

/** A small modal dialog beside its subject. Esc or a click outside closes it. */
export function Menu({ title, anchor, onClose, children }: MenuProps) {
  const ref = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    const dialog = ref.current;
    if (dialog === null) return undefined;
    dialog.showModal();
    place(dialog, anchor);
    return () => dialog.close();
  }, [anchor]);
  return (
    <dialog
      ref={ref}
      class="menu"
      aria-label={title}
      onCancel={onClose}
      onPointerDown={({ target }) => target === ref.current && onClose()}
      onKeyDown={moveFocus}
    >
      <div>
        <h2>{title}</h2>
        {children}
      </div>
    </dialog>
  );
}

/** A command of a menu. `note` describes its effect. */
export function MenuItem(props: {
  icon: IconName;
  text: string;
  note?: string;
  disabled?: boolean;
  onClick: () => void;
}) {
  const { icon, text, note, ...rest } = props;
  const noteId = useId();
  return (
    <div class="menu-item">
      <button type="button" aria-describedby={noteId} {...rest}>
        <Icon name={icon} />
        {text}
      </button>
      <small id={noteId}>{note}</small>
    </div>
  );
}

const gapPx = 10;

function place(dialog: HTMLElement, anchor: DOMRect): void {
  const width = dialog.offsetWidth + gapPx;
  const left =
    anchor.right + gapPx + width <= innerWidth ? anchor.right + gapPx : anchor.left - width;
  const top = Math.min(anchor.top, innerHeight - dialog.offsetHeight - gapPx);
  dialog.style.left = `${Math.max(gapPx, left)}px`;
  dialog.style.top = `${Math.max(gapPx, top)}px`;
}

function moveFocus(event: KeyboardEvent & { currentTarget: HTMLElement }): void {
  if (event.key !== 'ArrowDown' && event.key !== 'ArrowUp') return;
  event.preventDefault();
  const buttons = [...event.currentTarget.querySelectorAll<HTMLElement>('button:enabled')];
  const index = buttons.findIndex((button) => button.matches(':focus'));
  buttons.at((index + (event.key === 'ArrowDown' ? 1 : -1)) % buttons.length)?.focus();
}
