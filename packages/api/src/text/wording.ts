import type { Language } from './language.ts';

/** The language of sentences, and the form of the times in them. */
export interface Wording {
  readonly language: Language;
  time(timeMs: number): string;
}

/** The wording of the field `explanation`: English, with times in UTC. */
export const apiWording: Wording = {
  language: 'en',
  time: (timeMs) => new Date(timeMs).toISOString().replace(/\.\d+/, ''),
};

/** Returns the wording for a person: local times, with the date unless it is that of `nowMs`. */
export function localWording(language: Language, nowMs: number): Wording {
  const [today] = localDateAndTime(nowMs);
  return {
    language,
    time(timeMs) {
      const [date, time] = localDateAndTime(timeMs);
      return date === today ? time : `${date} ${time}`;
    },
  };
}

/** Returns a span of time, rounded down: `0.4 s`, `30 s`, `9 min`, `5 h`, `3 d`. */
export function elapsedText(elapsedMs: number, language: Language): string {
  const unit = units.find(({ ms }) => elapsedMs >= 2 * ms);
  if (unit !== undefined) return `${Math.floor(elapsedMs / unit.ms)} ${unit[language]}`;
  return `${Math.floor(Math.max(0, elapsedMs) / 100) / 10} ${language === 'en' ? 's' : '秒'}`;
}

/** Returns a number with a regular English noun: `1 lock`, `1,204 locks`. */
export function counted(count: number, noun: string): string {
  return `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`;
}

/** Returns identities as `x509:CN=admin (superuser)`. That of a superuser has no name. */
export function usersText(users: readonly string[], language: Language): string {
  const names = users.filter((user) => user !== 'super:').join(', ');
  if (!users.includes('super:')) return names;
  const role = language === 'en' ? 'superuser' : '超级用户';
  return names === '' ? role : `${names} (${role})`;
}

/** Joins sentences to a paragraph, and leaves out those that are null. */
export function paragraph(sentences: readonly (string | null)[], language: Language): string {
  return sentences.filter((sentence) => sentence !== null).join(language === 'en' ? ' ' : '');
}

function localDateAndTime(timeMs: number): [date: string, time: string] {
  const text = new Date(timeMs - new Date(timeMs).getTimezoneOffset() * 60_000).toISOString();
  return [text.slice(0, 10), text.slice(11, 19)];
}

const units = [
  { ms: 86_400_000, en: 'd', zh: '天' },
  { ms: 3_600_000, en: 'h', zh: '小时' },
  { ms: 60_000, en: 'min', zh: '分钟' },
] as const;
