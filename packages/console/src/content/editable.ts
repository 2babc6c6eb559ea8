import type { ZnodeData } from '@meerkat/api';
import { decode } from './bytes.ts';

/** Data as the text of a `<textarea>`. */
export interface Editable {
  readonly text: string;
  readonly form: 'text' | 'crlf' | 'base64';
}

/**
 * Prepares data for a `<textarea>`, which turns every line end into LF. CRLF is restored on saving.
 * Text with mixed line ends is edited in base64, so that no byte changes unseen.
 */
export function toEditable(content: ZnodeData): Editable {
  const text = content.data ?? '';
  if (content.encoding === 'base64') return { text, form: 'base64' };
  if (!text.includes('\r')) return { text, form: 'text' };
  if (!/\r(?!\n)|(?<!\r)\n/.test(text)) return { text: text.replaceAll('\r', ''), form: 'crlf' };
  const characters = Array.from(decode(content), (byte) => String.fromCharCode(byte));
  return { text: btoa(characters.join('')), form: 'base64' };
}

/** The reverse of {@link toEditable}. */
export function fromEditable({ text, form }: Editable): ZnodeData {
  if (form === 'base64') return { data: text.replace(/\s/g, ''), encoding: 'base64' };
  return { data: form === 'crlf' ? text.replaceAll('\n', '\r\n') : text, encoding: 'utf8' };
}
