import type { ComponentChildren } from 'preact';
import { Icon, type IconName } from './icon.tsx';

interface ButtonProps {
  icon?: IconName;
  /** The tooltip, and the name of a button without text. */
  label?: string | undefined;
  look?: 'normal' | 'primary' | 'danger' | 'quiet';
  /** Ignores a held key and the rest of a double click. Default: with the look `danger`. */
  needsOwnPress?: boolean;
  disabled?: boolean | undefined;
  /** Without it, the button submits its form. */
  onClick?: () => void;
  children?: ComponentChildren;
}

/** A button with a text, an icon, or both. */
export function Button({ icon, label, look = 'normal', children, onClick, ...more }: ButtonProps) {
  const { needsOwnPress = look === 'danger', ...rest } = more;
  const hasText = children !== undefined;
  return (
    <button
      type={onClick ? 'button' : 'submit'}
      class={`button ${look} ${hasText ? '' : 'square'}`}
      title={label}
      aria-label={hasText ? undefined : label}
      onKeyDown={(event) => needsOwnPress && ignoreHeldEnter(event)}
      onClick={(event) =>
        needsOwnPress && event.detail > 1 ? event.preventDefault() : onClick?.()
      }
      {...rest}
    >
      {icon && <Icon name={icon} />}
      {children}
    </button>
  );
}

/** Keeps a held Enter from also confirming the question that its first stroke has caused. */
export function ignoreHeldEnter(event: KeyboardEvent): void {
  const isTyping = event.target instanceof HTMLTextAreaElement;
  if (event.repeat && event.key === 'Enter' && !isTyping) event.preventDefault();
}

interface ChoiceProps<T> {
  label: string;
  value: T;
  options: readonly (readonly [value: T, text: string])[];
  onChange: (value: T) => void;
}

/** A row of buttons of which one is pressed. */
export function Choice<T extends string>({ label, value, options, onChange }: ChoiceProps<T>) {
  return (
    <fieldset class="choice" aria-label={label}>
      {options.map(([option, text]) => (
        <button
          key={option}
          type="button"
          aria-pressed={option === value}
          onClick={() => onChange(option)}
        >
          {text}
        </button>
      ))}
    </fieldset>
  );
}

/** A button that is on or off. */
export function Switch(props: { label: string; isOn: boolean; onChange: (isOn: boolean) => void }) {
  return (
    <button
      type="button"
      role="switch"
      class="switch"
      aria-checked={props.isOn}
      onClick={() => props.onChange(!props.isOn)}
    >
      {props.label}
    </button>
  );
}

/** A button that shows or hides the details of a row. Esc hides them. */
export function Disclosure(props: {
  isOpen: boolean;
  onChange: (isOpen: boolean) => void;
  children: ComponentChildren;
}) {
  const { isOpen, onChange } = props;
  return (
    <button
      type="button"
      class="disclosure"
      aria-expanded={isOpen}
      onClick={() => onChange(!isOpen)}
      onKeyDown={({ key }) => key === 'Escape' && onChange(false)}
    >
      <Icon name="chevron" />
      {props.children}
    </button>
  );
}
