/**
 * The format of exports: JSON lines. Paths are relative to the exported root, and parents come
 * before their children. Fields with default values are left out.
 *
 * ```
 * {"export":1,"root":"/app"}
 * {"path":"/","data":""}
 * {"path":"/key","data":"AAE=","encoding":"base64","acl":[{"scheme":…,"id":…,"permissions":…}]}
 * {"end":{"znodes":2,"ephemerals":0,"unreadable":0}}
 * ```
 *
 * A text with the first line needs the last one, so that a truncated export is noticed. The
 * number of znodes in it, if there is one, must be that of the lines between the two.
 */
import { checkPath, utf8 } from '@meerkat/protocol';
import type { AclEntry } from '../schemas/znodes.ts';
import { decodeData, encodeData } from './data-encoding.ts';

/** A znode of an export. Its path is relative: `/` is the root of the export. */
export interface ExportedZnode {
  readonly path: string;
  readonly data: Uint8Array | null;
  readonly acl: readonly AclEntry[];
}

/** The numbers of exported znodes, of skipped ephemerals, and of skipped subtrees. */
export interface ExportCounts {
  znodes: number;
  ephemerals: number;
  unreadable: number;
}

/** A text is no valid export. */
export class ExportFormatError extends Error {
  override readonly name = 'ExportFormatError';

  constructor(line: number, problem: string) {
    super(`Cannot read line ${line} of the export: ${problem}`);
  }
}

/** The ACL of znodes whose line has none. */
export const openAclEntries: readonly AclEntry[] = [
  { scheme: 'world', id: 'anyone', permissions: 'cdrwa' },
];

/** Returns the first line. */
export function formatHeader(root: string): string {
  return `${JSON.stringify({ export: formatVersion, root })}\n`;
}

/** Returns the line of a znode. */
export function formatZnode({ path, data: bytes, acl }: ExportedZnode): string {
  const { data, encoding } = encodeData(bytes);
  const isOpen = acl.every((entry) => entry.scheme === 'world' && entry.permissions === 'cdrwa');
  const line = { path, data, ...(encoding !== 'utf8' && { encoding }), ...(!isOpen && { acl }) };
  return `${JSON.stringify(line)}\n`;
}

/** Returns the last line. */
export function formatEnd(counts: ExportCounts): string {
  return `${JSON.stringify({ end: counts })}\n`;
}

/**
 * Returns the znodes of an export. Empty lines are ignored.
 *
 * @throws ExportFormatError
 */
export function parseExport(text: string, limits: ExportLimits = noLimits): ExportedZnode[] {
  const znodes = new Map<string, ExportedZnode>();
  let needsEnd = false;
  let sizeAtHeader = 0;
  let number = 0;
  for (const [line] of text.matchAll(/[^\n]*\n|[^\n]+/g)) {
    number++;
    if (line.trim() === '') continue;
    if (line.length > limits.lineCharactersMax) {
      throw new ExportFormatError(number, `it has over ${limits.lineCharactersMax} characters`);
    }
    const fields = parseObject(line);
    if (fields === null) throw new ExportFormatError(number, 'it is not a JSON object');
    if ('export' in fields && fields.export !== formatVersion) {
      throw new ExportFormatError(number, `the version of the format is not ${formatVersion}`);
    }
    if ('export' in fields || 'end' in fields) {
      if (needsEnd) checkCount(fields.end, znodes.size - sizeAtHeader, number);
      needsEnd = 'export' in fields;
      sizeAtHeader = znodes.size;
      continue;
    }
    const znode = znodeOf(fields);
    if (typeof znode === 'string') throw new ExportFormatError(number, znode);
    if (znodes.has(znode.path)) throw new ExportFormatError(number, 'its path is repeated');
    znodes.set(znode.path, znode);
    if (znodes.size > limits.znodesMax) {
      throw new ExportFormatError(number, `the export has over ${limits.znodesMax} znodes`);
    }
  }
  if (needsEnd) throw new ExportFormatError(number + 1, 'the export is truncated before "end"');
  return [...znodes.values()];
}

/** Limits the memory that a text from outside can take. Default: no limits. */
export interface ExportLimits {
  readonly znodesMax: number;
  readonly lineCharactersMax: number;
}

const noLimits: ExportLimits = { znodesMax: Infinity, lineCharactersMax: Infinity };
const formatVersion = 1;

function checkCount(end: unknown, found: number, line: number): void {
  if (!isObject(end) || typeof end.znodes !== 'number' || end.znodes === found) return;
  throw new ExportFormatError(
    line,
    `"znodes" is ${end.znodes}, but the export has ${found}. ` +
      'If lines were added or removed on purpose, correct the number or remove the field',
  );
}

function parseObject(line: string): Record<string, unknown> | null {
  try {
    const value: unknown = JSON.parse(line.trim());
    return isObject(value) ? value : null;
  } catch {
    return null;
  }
}

/** Returns the znode, or the problem. An unknown field is one: it may be a misspelled ACL. */
function znodeOf(fields: Record<string, unknown>): ExportedZnode | string {
  const { path, data = null, encoding = 'utf8', acl = openAclEntries, ...others } = fields;
  if (Object.keys(others).length > 0) return 'it has fields besides path, data, encoding and acl';
  if (typeof path !== 'string' || !isPath(path)) return '"path" is not a valid path';
  if (typeof data !== 'string' && data !== null) return '"data" is neither a string nor null';
  if (encoding !== 'utf8' && encoding !== 'base64') return '"encoding" is neither utf8 nor base64';
  if (!Array.isArray(acl) || acl.length === 0 || !acl.every(isAclEntry)) {
    return '"acl" is not a list of objects with scheme, id and permissions';
  }
  const bytes = decodeData({ data, encoding });
  return bytes === undefined ? '"data" is not valid base64' : { path, data: bytes, acl };
}

function isPath(path: string): boolean {
  const bytes = utf8(path);
  return checkPath(bytes, 0, bytes.length) === 0;
}

function isAclEntry(value: unknown): value is AclEntry {
  return (
    isObject(value) &&
    Object.keys(value).length === 3 &&
    typeof value.scheme === 'string' &&
    typeof value.id === 'string' &&
    typeof value.permissions === 'string' &&
    /^[cdrwa]{0,5}$/.test(value.permissions)
  );
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
