import { asZxid, decodeUtf8, unknownFormatText, type Zxid } from '@meerkat/protocol';

/** The client behind a transaction. The texts contain no control characters. */
export interface Author {
  /** Null when the member of the client has not forwarded it. */
  readonly address: string | null;
  /** Its identities as `scheme:name`, for example `digest:deploy`. */
  readonly ids: readonly string[];
}

/** A line of a file of authors: the author of a session's transactions from a zxid on. */
export interface AuthorNote extends Author {
  readonly zxid: Zxid;
  /** The session id, as `formatLong` writes it. */
  readonly session: string;
}

/**
 * Returns the notes of a file in their order. Skips damaged lines: the files are never synced.
 *
 * @param onUnknownFormat called for each line of a later release, which is skipped too
 */
export function parseAuthorNotes(
  bytes: Uint8Array,
  onUnknownFormat?: (problem: string) => void,
): AuthorNote[] {
  return decodeUtf8(bytes, 0, bytes.length)
    .split('\n')
    .flatMap((line) => {
      const fields = parseFields(line);
      const problem = unknownFormatText(fields.format);
      if (problem === null) return parseNote(fields) ?? [];
      onUnknownFormat?.(problem);
      return [];
    });
}

function parseNote({ zxid, session, address, ids }: Record<string, unknown>): AuthorNote | null {
  if (!isHex(zxid) || !isHex(session) || (address !== null && !isText(address))) return null;
  if (!Array.isArray(ids) || !ids.every(isText)) return null;
  return {
    zxid: asZxid(Number(zxid)),
    session,
    address: address === null ? null : printable(address),
    ids: ids.map(printable),
  };
}

function parseFields(line: string): Record<string, unknown> {
  try {
    return line.startsWith('{') ? (JSON.parse(line) as Record<string, unknown>) : {};
  } catch {
    return {};
  }
}

function isText(value: unknown): value is string {
  return typeof value === 'string';
}

function isHex(value: unknown): value is string {
  return isText(value) && /^0x[0-9a-f]{1,16}$/.test(value);
}

/** Clients choose their user names. */
function printable(text: string): string {
  return text.replace(/[\p{Cc}\p{Cf}]/gu, '\ufffd');
}
