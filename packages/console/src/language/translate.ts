import type { Language } from '@meerkat/api/text';
import { Store } from '../base/store.ts';
import type { chinese } from './chinese.ts';

/** An English text of the console. The compiler accepts only texts that have a translation. */
export type Text = keyof typeof chinese;

/** A text without placeholders. */
export type PlainText = Exclude<Text, `${string}{${string}`>;

type Placeholders<T> = T extends `${string}{${infer Name}}${infer Rest}`
  ? Exclude<Name, `${string}|${string}`> | Placeholders<Rest>
  : never;

type Values<T> = [Placeholders<T>] extends [never]
  ? []
  : [Readonly<Record<Placeholders<T>, string | number>>];

/** The language in use. */
export const language = new Store<Language>('en');

/** By the English text; undefined for English. */
let translations: Readonly<Record<string, string>> | undefined;

/**
 * Translates `text` and fills its placeholders: `{count}` is a value, and `{count|child|children}`
 * the singular or the plural for it.
 */
export function t<T extends Text>(text: T, ...[values]: Values<T>): string {
  const byName: Readonly<Record<string, string | number>> = values ?? {};
  return (translations?.[text] ?? text).replace(/\{([^}]+)\}/g, (_, placeholder: string) => {
    const [name = '', singular, plural] = placeholder.split('|');
    const value = byName[name] ?? '';
    return (value === 1 ? singular : plural) ?? value.toLocaleString('en');
  });
}

/** Loads the texts of a language, then switches to it. */
export async function setLanguage(next: Language): Promise<void> {
  translations = next === 'zh' ? (await import('./chinese.ts')).chinese : undefined;
  language.set(next);
}
