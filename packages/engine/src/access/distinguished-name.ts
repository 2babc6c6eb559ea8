/**
 * Whether `text` is an X.500 name in the syntax of RFC 1779 or RFC 2253, with the keywords that
 * Java's `X500Principal` knows. The empty name is valid.
 */
export function isDistinguishedName(text: string): boolean {
  if (text === '') return true;
  if (text.length > nameCharactersMax) return false;
  attribute.lastIndex = 0;
  for (;;) {
    const match = attribute.exec(text);
    if (match === null) return false;
    const [, type = '', hex, separator] = match;
    if (!keyword.test(type.trim()) && !objectId.test(type.trim())) return false;
    if (hex !== undefined && !isOneDerValue(hex)) return false;
    if (separator === '') return true;
  }
}

/** Bounds the memory of the regular expressions. No identity of a client is that long. */
const nameCharactersMax = 65_536;

const keyword =
  /^(?:CN|C|L|ST?|OU?|T|IP|STREET|DC|DNQ(?:UALIFIER)?|SURNAME|GIVENNAME|INITIALS|GENERATION|EMAIL(?:ADDRESS)?|UID|SERIALNUMBER)$/i;
const objectId = /^(?:OID\.)?(?:[01]\.[0-3]?\d|2\.\d+)(?:\.\d+)*$/i;

const escaped = String.raw`\\(?:[0-9a-f]{2}|[,=\n+<>#;\\" ])`;
const hexValue = '#((?:[0-9a-f]{2})+)';
const quotedValue = String.raw`"(?:[^\\"]|${escaped})*"[ \n]*`;
const plainValue = String.raw`(?![# \n])(?:[^\\",+;<>]|${escaped})*`;
/** Captures the type, the value if it is hexadecimal, and the separator that follows. */
const attribute = new RegExp(
  String.raw`([^=]*)=[ \n]*(?:${hexValue}|${quotedValue}|${plainValue})([,+;]|$)`,
  'iy',
);

/** Whether the hexadecimal digits are a tag, a length, and that many bytes. */
function isOneDerValue(hex: string): boolean {
  const first = Number.parseInt(hex.slice(2, 4), 16);
  const contentAt = first < 0x80 ? 4 : 4 + 2 * (first - 0x80);
  const length = first < 0x80 ? first : Number.parseInt(hex.slice(4, contentAt), 16);
  return hex.length === contentAt + 2 * length;
}
