import { Store } from '@meerkat/console/shared';

/** The language in use. The whole page is rendered again when it changes. */
export const language = new Store<'en' | 'zh'>('en');

/** Returns the text in the language in use. */
export function t(en: string, zh: string): string {
  return language.value === 'zh' ? zh : en;
}

/** Like {@link t}, for texts that are kept as data. */
export function say(text: { readonly en: string; readonly zh: string }): string {
  return text[language.value];
}
