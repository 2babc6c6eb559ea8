import type { Language } from '@meerkat/api/text';

/** The first of the browser's languages that the console has; otherwise English. */
export function chooseLanguage(tags: readonly string[]): Language {
  return tags.map((tag) => tag.split('-')[0]).find((tag) => tag === 'en' || tag === 'zh') ?? 'en';
}
