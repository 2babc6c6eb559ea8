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
import type { AclEntry } from '@meerkat/api';
import { decodeData, encodeData } from '@meerkat/api/transfer';
import { parsePerms } from '@meerkat/client/browser';
import { checkStringPath, formatPerms, openAclUnsafe, PathSet, Perms } from '@meerkat/protocol';
import { subtreeLimits } from '../base/limits.ts';
import type { ExportedZnode } from '../plan/plan-import.ts';

/** The numbers of exported znodes, of skipped ephemerals, and of skipped subtrees. */
export interface ExportCounts {
  znodes: number;
  ephemerals: number;
  unreadable: number;
}

/** Returns the counts before the first znode. */
export function noCounts(): ExportCounts {
  return { znodes: 0, ephemerals: 0, unreadable: 0 };
}

/** A text is no valid export. */
export class ExportFormatError extends Error {
  override readonly name = 'ExportFormatError';

  constructor(line: number, problem: string) {
    super(`Cannot read line ${line} of the export: ${problem}`);
  }
}

/** Returns the first line. */
export function formatHeader(root: string): string {
  return `${JSON.stringify({ export: formatVersion, root })}\n`;
}

/** Returns the line of a znode. */
export function formatZnode({ path, data: bytes, acl }: ExportedZnode): string {
  const { data, encoding } = encodeData(bytes);
  const isOpen = acl.every(({ perms, id }) => id.scheme === 'world' && perms === Perms.all);
  const line = {
    path,
    data,
    encoding: encoding === 'utf8' ? undefined : encoding,
    acl: isOpen
      ? undefined
      : acl.map(({ perms, id }) => ({ ...id, permissions: formatPerms(perms) })),
  };
  return `${JSON.stringify(line)}\n`;
}

/** Returns the last line. */
export function formatEnd(counts: ExportCounts): string {
  return `${JSON.stringify({ end: counts })}\n`;
}

/**
 * Yields the znodes of an export. Empty lines are ignored.
 *
 * @throws ExportFormatError, perhaps only after the last znode
 */
export function* parseExport(text: string, znodesMax: number = Infinity): Generator<ExportedZnode> {
  const paths = new PathSet();
  let needsEnd = false;
  let sizeAtHeader = 0;
  let number = 0;
  for (const [line] of text.matchAll(/[^\n]*\n|[^\n]+/g)) {
    number++;
    if (line.trim() === '') continue;
    const fields = hasMuchStructure(line) ? null : parseObject(line);
    if (fields === null) throw new ExportFormatError(number, 'it is not a JSON object of a znode');
    if ('export' in fields && fields.export !== formatVersion) {
      throw new ExportFormatError(number, `the version of the format is not ${formatVersion}`);
    }
    if ('export' in fields || 'end' in fields) {
      if (needsEnd) checkCount(fields.end, paths.size - sizeAtHeader, number);
      needsEnd = 'export' in fields;
      sizeAtHeader = paths.size;
      continue;
    }
    const znode = znodeOf(fields);
    if (typeof znode === 'string') throw new ExportFormatError(number, znode);
    if (paths.has(znode.path)) throw new ExportFormatError(number, 'its path is repeated');
    if (paths.add(znode.path).size > znodesMax)
      throw new ExportFormatError(number, `the export has over ${znodesMax} znodes`);
    yield znode;
  }
  if (needsEnd) throw new ExportFormatError(number + 1, 'the export is truncated before "end"');
}

/** Whether so much of a line is outside of its strings that parsing it could fill the memory. */
function hasMuchStructure(line: string): boolean {
  if (line.length <= subtreeLimits.lineStructureMax) return false;
  let [count, isInString] = [0, false];
  for (let at = 0; at < line.length && count <= subtreeLimits.lineStructureMax; at++) {
    if (!isInString) count++;
    if (line[at] === '"') isInString = !isInString;
    else if (isInString && line[at] === '\\') at++;
  }
  return count > subtreeLimits.lineStructureMax;
}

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
  const { path, data = null, encoding = 'utf8', acl, ...others } = fields;
  if (Object.keys(others).length > 0) return 'it has fields besides path, data, encoding and acl';
  if (typeof path !== 'string' || checkStringPath(path) !== 0) return '"path" is not a valid path';
  if (typeof data !== 'string' && data !== null) return '"data" is neither a string nor null';
  if (encoding !== 'utf8' && encoding !== 'base64') return '"encoding" is neither utf8 nor base64';
  if (acl !== undefined && !isAcl(acl)) {
    return '"acl" is not a list of objects with scheme, id and permissions';
  }
  const bytes = decodeData({ data, encoding });
  if (bytes === undefined) return '"data" is not valid base64';
  const entries = acl?.map(({ scheme, id, permissions }) => {
    return { perms: parsePerms(permissions), id: { scheme, id } };
  });
  return { path, data: bytes, acl: entries ?? openAclUnsafe };
}

function isAcl(value: unknown): value is AclEntry[] {
  return Array.isArray(value) && value.length > 0 && value.every(isAclEntry);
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
