import type { ComponentChildren } from 'preact';
import { type PlainText, t } from '../language/translate.ts';
import { Icon, type IconName } from './icon.tsx';
import { Prose } from './values.tsx';

interface TitledProps {
  title: ComponentChildren;
  /** A short text that belongs to the title. */
  note?: ComponentChildren;
  /** Controls at the end of the title's line. */
  actions?: ComponentChildren;
}

/** The title of a screen. */
export function ScreenHeading({ title, note, actions }: TitledProps) {
  return (
    <div class="screen-heading">
      <div>
        <h1>{title}</h1>
        <p>{note}</p>
      </div>
      <div class="controls">{actions}</div>
    </div>
  );
}

/** A part of a screen with a title. */
export function Section(props: TitledProps & { children: ComponentChildren }) {
  return (
    <section class="section">
      <header>
        <h2>{props.title}</h2>
        <span class="muted">{props.note}</span>
        <div class="controls">{props.actions}</div>
      </header>
      {props.children}
    </section>
  );
}

/** Takes the place of content that does not exist, and says when it would. */
export function Empty(props: {
  icon: IconName;
  title: string;
  action?: ComponentChildren;
  children?: ComponentChildren;
}) {
  return (
    <div class="empty">
      <Icon name={props.icon} />
      <strong>
        <Prose text={props.title} />
      </strong>
      <p>{props.children}</p>
      {props.action}
    </div>
  );
}

/** Takes the place of a list whose filters leave nothing. */
export function NoMatch({ hasMore }: { hasMore?: boolean }) {
  return (
    <Empty icon="search" title={t('Nothing matches.')}>
      {hasMore ? t('The next page may have matches.') : t('Change or clear the filters.')}
    </Empty>
  );
}

/** A later page of a list that has shrunk since. */
export function EmptyPage() {
  return (
    <Empty icon="search" title={t('This page is empty now.')}>
      {t('The list has become shorter. Go to its first page.')}
    </Empty>
  );
}

/** A grid of values. Their keys are translated. */
export function Facts({ facts }: { facts: Partial<Record<PlainText, ComponentChildren>> }) {
  return (
    <dl class="facts">
      {Object.entries(facts).map(([name, value]) => (
        <div key={name}>
          <dt>{t(name as PlainText)}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

interface Tab {
  readonly text: string;
  readonly link: string;
  readonly isCurrent: boolean;
  readonly icon?: IconName;
  readonly count?: string | undefined;
}

/** Links to views of which one is shown. */
export function Tabs({ label, tabs }: { label: string; tabs: readonly Tab[] }) {
  return (
    <nav class="tabs" aria-label={label}>
      {tabs.map(({ text, link, isCurrent, icon, count }) => (
        <a key={text} href={link} aria-current={isCurrent ? 'page' : undefined}>
          {icon && <Icon name={icon} />}
          {text}
          {count && <span class="count">{count}</span>}
        </a>
      ))}
    </nav>
  );
}

/** A box with its own scroll bars, which the keyboard can reach. */
export function Scroller({ label, children }: { label: string; children: ComponentChildren }) {
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the arrow keys scroll it (WCAG 2.1.1)
    <figure class="scroller" aria-label={label} tabIndex={0}>
      {children}
    </figure>
  );
}
