import type { ComponentChildren } from 'preact';
import { Icon, type IconName } from './icon.tsx';

/** How much attention something needs. */
export type Tone = 'ok' | 'info' | 'warning' | 'critical';

/** A state, shown by word, shape and colour. */
export function Status({ tone, children }: { tone: Tone; children: ComponentChildren }) {
  return (
    <span class={`status ${tone}`}>
      <Icon name={tone} />
      <span>{children}</span>
    </span>
  );
}

/** A short label on a tinted ground. */
export function Badge(props: {
  tone?: Tone | undefined;
  icon?: IconName | undefined;
  children: ComponentChildren;
}) {
  return (
    <span class={`badge ${props.tone ?? 'neutral'}`}>
      {props.icon && <Icon name={props.icon} />}
      {props.children}
    </span>
  );
}

interface NoticeProps {
  tone: Tone;
  /** Makes screen readers announce it. Only for errors. */
  isAlert?: boolean;
  action?: ComponentChildren;
  children: ComponentChildren;
}

/** A message beside the content that it is about. */
export function Notice({ tone, isAlert, action, children }: NoticeProps) {
  return (
    <div class={`notice ${tone}`} role={isAlert ? 'alert' : undefined}>
      <Icon name={tone} />
      <p>{children}</p>
      {action}
    </div>
  );
}

/** A bar that is filled to `share`, from 0 to 1. The number must also be in the text. */
export function Meter({ share, tone }: { share: number; tone: Tone }) {
  return (
    <span class={`meter ${tone}`}>
      <span style={{ width: `${Math.min(share, 1) * 100}%` }} />
    </span>
  );
}
