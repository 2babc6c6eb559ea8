import {
  type Acl,
  hasSequentialFlag,
  type JuteReader,
  OpCode,
  sequentialSuffixBytesMax,
  writeSequentialSuffix,
} from '@meerkat/protocol';
import { openAcl } from '../../access/access.ts';
import { type RequestedAcl, readAclVector } from '../../access/acl-wire.ts';
import { type PathRange, readNullablePath } from '../../transactions/request-path.ts';

/** The fields of a create, create2, createContainer or createTTL. One object is reused for all. */
export class CreateRequest {
  type: OpCode = OpCode.create;
  /** The path in the request. */
  readonly path: PathRange = { start: 0, end: 0 };
  /** The path of the new znode: `bytes[start, end)`. Set by `setName`. */
  readonly name: PathRange & { bytes: Uint8Array } = { bytes: noBytes, start: 0, end: 0 };
  /** Offset of the data in the reader's bytes. */
  dataStart = 0;
  /** Size of the data, bytes; -1 for null. */
  dataLength = -1;
  /** The ACL in the request; null when its count is -1. */
  requestedAcl: readonly RequestedAcl[] | null = openAcl;
  /** The ACL to store. */
  acl: readonly Acl[] = openAcl;
  flags = 0;
  ttlHi = -1;
  ttlLo = -1;
  ownerHi = 0;
  ownerLo = 0;
  #sequentialPath: Uint8Array = new Uint8Array(256);

  /** Reads a request. The other fields keep their old values. Throws JuteError. */
  read(reader: JuteReader, type: OpCode): void {
    this.type = type;
    readNullablePath(reader, this.path);
    this.dataLength = reader.skipBuffer();
    this.dataStart = reader.position - Math.max(0, this.dataLength);
    this.requestedAcl = readAclVector(reader);
    this.flags = reader.readInt();
    this.ttlHi = type === OpCode.createTTL ? reader.readInt() : -1;
    this.ttlLo = type === OpCode.createTTL ? reader.readInt() : -1;
  }

  /** Sets `name`. A sequential znode gets ten digits of the parent's counter (`%010d`). */
  setName(bytes: Uint8Array, counter: number): void {
    const { path, name, flags } = this;
    if (!hasSequentialFlag(flags)) {
      name.bytes = bytes;
      name.start = path.start;
      name.end = path.end;
      return;
    }
    const length = path.end - path.start;
    if (this.#sequentialPath.length < length + sequentialSuffixBytesMax) {
      this.#sequentialPath = new Uint8Array(2 * length + sequentialSuffixBytesMax);
    }
    this.#sequentialPath.set(bytes.subarray(path.start, path.end));
    name.bytes = this.#sequentialPath;
    name.start = 0;
    name.end = writeSequentialSuffix(counter, this.#sequentialPath, length);
  }
}

const noBytes: Uint8Array = new Uint8Array(0);
