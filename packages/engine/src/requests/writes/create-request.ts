import {
  type Acl,
  hasSequentialFlag,
  type JuteReader,
  JuteWriter,
  OpCode,
  sequentialSuffixBytesMax,
  writeSequentialSuffix,
} from '@meerkat/protocol';
import { openAcl } from '../../access/access.ts';
import { type RequestedAcl, readAclVector } from '../../access/acl-wire.ts';
import { PathRange } from '../../base/path-range.ts';
import { readNullablePath } from '../../transactions/request-path.ts';

/** The fields of a create, create2, createContainer or createTTL. One object is reused for all. */
export class CreateRequest {
  type: OpCode = OpCode.create;
  /** The path in the request. */
  readonly path: PathRange = new PathRange();
  /** The path of the new znode: `bytes[start, end)`. Set by `setName`. */
  readonly name: CreatedPath = new CreatedPath();
  /** Hash of `name`; see `OutstandingChanges.hashOf`. */
  hash = 0;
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
  setName({ bytes, view }: JuteReader, counter: number): void {
    const { path, name, flags } = this;
    if (!hasSequentialFlag(flags)) {
      name.bytes = bytes;
      name.view = view;
      name.start = path.start;
      name.end = path.end;
      return;
    }
    sequentialPath.clear().writeView(view, path.start, path.end);
    const suffixStart = sequentialPath.reserve(sequentialSuffixBytesMax);
    name.bytes = sequentialPath.bytes;
    name.view = sequentialPath.view;
    name.start = 0;
    name.end = writeSequentialSuffix(counter, name.bytes, suffixStart);
  }
}

const sequentialPath = new JuteWriter(256);

/** A path together with the bytes that contain it. */
class CreatedPath extends PathRange {
  bytes: Uint8Array = sequentialPath.bytes;
  view: DataView = sequentialPath.view;
}
