import type { Text } from '../../lessons/lesson.ts';
import { say } from '../base/language.ts';

/** A paragraph of a lesson, with its code and its emphasis. */
export function Prose({ text }: { text: Text }) {
  const parts = say(text).split(/(`[^`]+`|\*[^*]+\*)/);
  return <p>{parts.map(format)}</p>;
}

function format(part: string) {
  if (part.startsWith('`')) return <code>{part.slice(1, -1)}</code>;
  return part.startsWith('*') ? <strong>{part.slice(1, -1)}</strong> : part;
}
