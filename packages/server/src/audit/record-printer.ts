import { AuditField, AuditType, maskedEntry, readAclVector, unknownOutcome } from '@meerkat/engine';
import {
  decodeUtf8,
  ErrorCode,
  formatAcl,
  hasSequentialFlag,
  JuteReader,
  OpCode,
  sequentialSuffixBytesMax,
  writeSequentialSuffix,
} from '@meerkat/protocol';
import { serverLimits } from '../base/limits.ts';
import { type ChangeTemplate, changeTemplate } from './change-template.ts';
import { LineBuffer } from './line-buffer.ts';
import type { LineFormat } from './line-format.ts';
import { LineStarts } from './line-starts.ts';

/** Turns the records of the engine into lines. */
export class RecordPrinter {
  readonly #format: LineFormat;
  readonly #starts: LineStarts;
  readonly #write: (lines: Uint8Array) => void;
  readonly #lines = new LineBuffer();
  readonly #reader = new JuteReader();
  /** The last template of each type. */
  readonly #templates = new Array<ChangeTemplate | undefined>(AuditType.line);
  #bytes: Uint8Array = new Uint8Array(0);
  #view: DataView = new DataView(this.#bytes.buffer);
  #lastAcl = { bytes: Buffer.alloc(0), isValid: false, entries: [] as readonly string[] };

  /**
   * @param serverUser the account that runs the server
   * @param write receives whole lines, which are valid during the call
   */
  constructor(format: LineFormat, serverUser: string, write: (lines: Uint8Array) => void) {
    this.#format = format;
    this.#starts = new LineStarts(format, serverUser);
    this.#write = write;
  }

  /** Writes the lines of whole records. */
  print(records: Uint8Array): void {
    const view = new DataView(records.buffer, records.byteOffset, records.length);
    this.#bytes = records;
    this.#view = view;
    for (let at = 0; at < records.length;) {
      const type = view.getInt32(at + AuditField.type);
      let end = this.#endOf(at);
      if (type === AuditType.origin) this.#readOrigin(at, end);
      else if (type === AuditType.line)
        this.#lines.writeBytes(records, at + AuditField.content, end);
      else if (type === OpCode.multi) end = this.#printMulti(at);
      else this.#printChange(at);
      at = end;
    }
    this.#flush();
  }

  #readOrigin(at: number, end: number): void {
    this.#starts.read(this.#reader.reset(this.#bytes, at + AuditField.content, end));
  }

  /**
   * A multi has a line for each change, or one line if it has failed. The detailed format adds the
   * operation that made it fail.
   *
   * @returns the offset after its records
   */
  #printMulti(multi: number): number {
    const view = this.#view;
    const error = view.getInt32(multi + AuditField.error);
    const count = view.getInt32(multi + AuditField.detail);
    const hasFailed = error !== ErrorCode.ok && error !== unknownOutcome;
    if (hasFailed || count < 0) this.#printChange(multi);
    let at = this.#endOf(multi);
    for (let i = 0; i < count; i++, at = this.#endOf(at)) {
      const isPrinted = hasFailed
        ? this.#format.isDetailed && view.getInt32(at + AuditField.error) === error
        : !checks.includes(view.getInt32(at + AuditField.type));
      if (isPrinted) this.#printChange(at);
    }
    return at;
  }

  #printChange(at: number): void {
    const lines = this.#lines;
    const template = this.#templateOf(at);
    this.#starts.appendTo(lines, template.beforePath);
    if (template.hasPath) this.#printPath(at, template);
    lines.append(template.afterPath);
    if (template.afterZxid !== null) {
      lines.appendZxid(this.#view.getFloat64(at + AuditField.zxid));
      lines.append(template.afterZxid);
    }
    if (template.afterVersion !== null) {
      lines.appendDecimal(this.#view.getInt32(at + AuditField.number));
      lines.append(template.afterVersion);
    }
    if (lines.length >= serverLimits.auditBatchBytes) this.#flush();
  }

  #printPath(at: number, { error, flags }: ChangeTemplate): void {
    const lines = this.#lines;
    const start = at + AuditField.path;
    const end = start + this.#view.getInt32(at + AuditField.pathLength);
    if (!lines.appendPlain(this.#view, start, end)) {
      lines.appendText(this.#format.escape(decodeUtf8(this.#bytes, start, end)));
    }
    if (error !== ErrorCode.ok || !hasSequentialFlag(flags)) return;
    const counter = this.#view.getInt32(at + AuditField.number);
    const suffixAt = lines.reserve(sequentialSuffixBytesMax);
    lines.length = writeSequentialSuffix(counter, lines.bytes, suffixAt);
  }

  #templateOf(at: number): ChangeTemplate {
    const view = this.#view;
    const type = view.getInt32(at + AuditField.type);
    const error = view.getInt32(at + AuditField.error);
    const flags = view.getInt32(at + AuditField.detail);
    const pathLength = view.getInt32(at + AuditField.pathLength);
    const hasPath = pathLength >= 0;
    const hasZxid = view.getFloat64(at + AuditField.zxid) > 0;
    const showsAcl = this.#format.isDetailed || type === OpCode.setACL;
    const aclAt = at + AuditField.path + ((pathLength + 3) & ~3);
    const acl = showsAcl ? this.#readAcl(aclAt, this.#endOf(at), error === ErrorCode.ok) : null;
    const last = this.#templates[type];
    if (last?.error === error && last.flags === flags && last.acl === acl) {
      if (last.hasPath === hasPath && last.hasZxid === hasZxid) return last;
    }
    const template = changeTemplate(this.#format, { type, error, flags, hasPath, hasZxid, acl });
    this.#templates[type] = template;
    return template;
  }

  /** Returns the same list as before for the same ACL, so that its template is used again. */
  #readAcl(start: number, end: number, isValid: boolean): readonly string[] | null {
    if (start === end) return null;
    const last = this.#lastAcl;
    if (last.isValid === isValid && last.bytes.compare(this.#bytes, start, end) === 0)
      return last.entries;
    const acl = readAclVector(this.#reader.reset(this.#bytes, start, end)) ?? [];
    const entries = acl.map(({ perms, id: { scheme, id } }) => {
      // A hash is masked under any scheme, because `digest` may be misspelled.
      const text = (id ?? '').replace(/:[A-Za-z\d+/]{22,86}==?$/, ':x');
      // The id of `auth` has no meaning, but users often put their password there.
      const shown = { scheme: scheme ?? '', id: scheme === 'auth' ? '' : text };
      // An ACL that is not known to be valid can have a password in place of any id.
      if (!isValid && !publicSchemes.includes(shown.scheme))
        shown.id = text.replace(/^([^:]*:)?.*/s, '$1x');
      return formatAcl(maskedEntry({ perms, id: shown }));
    });
    this.#lastAcl = { bytes: Buffer.from(this.#bytes.subarray(start, end)), isValid, entries };
    return entries;
  }

  #endOf(at: number): number {
    return at + this.#view.getInt32(at + AuditField.size);
  }

  #flush(): void {
    if (this.#lines.length > 0) this.#write(this.#lines.written());
    this.#lines.clear();
  }
}

const publicSchemes: readonly string[] = ['world', 'auth', 'ip', 'x509', 'sasl'];
const checks: readonly number[] = [OpCode.check, OpCode.checkNotExists, OpCode.checkStat];
