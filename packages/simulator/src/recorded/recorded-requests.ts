import {
  type JuteReader,
  OpCode,
  readAuthPacket,
  readCheckWatchesRequest,
  readCreateRequest,
  readCreateTTLRequest,
  readDeleteRequest,
  readExistsRequest,
  readMultiHeader,
  readSetACLRequest,
  readSetDataRequest,
} from '@meerkat/protocol';
import { digestIdOf } from '@meerkat/world';
import type { SentRequest } from '../checkers/sent-request.ts';
import type { ModelRead } from '../model/model-reads.ts';
import type { ModelWrite } from '../model/model-tree.ts';

/**
 * Decodes a request into the model's form.
 * @param type the operation in its header; `reader` is positioned after the header
 * @throws Error for operations that the model does not know; JuteError for malformed bytes
 */
export function readSentRequest(type: number, reader: JuteReader): SentRequest {
  if (type === OpCode.closeSession) return { end: true };
  const write = readWrite(type, reader);
  if (write !== null) return { write };
  return { read: readRead(type, reader) };
}

/** Returns the digest identity in a packet of credentials; '' for other schemes. */
export function readDigestId(reader: JuteReader): string {
  const { scheme, auth } = readAuthPacket(reader);
  if (scheme !== 'digest' || auth === null) return '';
  return digestIdOf(Buffer.from(auth).toString());
}

function readWrite(type: number, reader: JuteReader): ModelWrite | null {
  switch (type) {
    case OpCode.create:
    case OpCode.create2:
    case OpCode.createContainer:
    case OpCode.createTTL: {
      const isTtl = type === OpCode.createTTL;
      const { path, data, acl, flags } = isTtl
        ? readCreateTTLRequest(reader)
        : readCreateRequest(reader);
      return { kind: 'create', type, path, data: textOf(data), acl: acl ?? [], flags };
    }
    case OpCode.delete: {
      const { path, version } = readDeleteRequest(reader);
      return { kind: 'delete', path, version };
    }
    case OpCode.setData: {
      const { path, data, version } = readSetDataRequest(reader);
      return { kind: 'setData', path, data: textOf(data), version };
    }
    case OpCode.setACL: {
      const { path, acl, version } = readSetACLRequest(reader);
      return { kind: 'setAcl', path, acl: acl ?? [], version };
    }
    case OpCode.check: {
      const { path, version } = readDeleteRequest(reader);
      return { kind: 'check', path, version };
    }
    case OpCode.multi:
      return { kind: 'multi', parts: readParts(reader, readPart) };
    default:
      return null;
  }
}

function readRead(type: number, reader: JuteReader): ModelRead {
  const kind = watchedReads.get(type);
  if (kind !== undefined) {
    const { path, watch } = readExistsRequest(reader);
    return { kind, path, watch };
  }
  switch (type) {
    case OpCode.getACL:
      return { kind: 'getAcl', path: reader.readString() };
    case OpCode.getAllChildrenNumber:
      return { kind: 'getAllChildrenNumber', path: reader.readString() };
    case OpCode.getEphemerals:
      return { kind: 'getEphemerals', path: reader.readString() };
    case OpCode.sync:
      return { kind: 'sync', path: reader.readString() };
    case OpCode.addWatch:
      return { kind: 'addWatch', path: reader.readString(), mode: reader.readInt() };
    case OpCode.removeWatches:
      return { kind: 'removeWatches', ...readCheckWatchesRequest(reader) };
    case OpCode.checkWatches:
      return { kind: 'checkWatches', ...readCheckWatchesRequest(reader) };
    case OpCode.multiRead:
      return { kind: 'multiRead', parts: readParts(reader, readReadPart) };
    default:
      throw new Error(`Cannot check a request with operation code ${type}`);
  }
}

function readPart(type: number, reader: JuteReader): ModelWrite {
  const write = readWrite(type, reader);
  if (write === null) throw new Error(`Cannot check a multi with operation code ${type}`);
  return write;
}

function readReadPart(
  type: number,
  reader: JuteReader,
): ModelRead & { kind: 'getData' | 'getChildren' } {
  const { path, watch } = readExistsRequest(reader);
  return { kind: type === OpCode.getData ? 'getData' : 'getChildren', path, watch };
}

function readParts<Part>(
  reader: JuteReader,
  readOne: (type: number, reader: JuteReader) => Part,
): Part[] {
  const parts: Part[] = [];
  for (;;) {
    const { type, done } = readMultiHeader(reader);
    if (done) return parts;
    parts.push(readOne(type, reader));
  }
}

function textOf(bytes: Uint8Array | null): string | null {
  return bytes === null ? null : Buffer.from(bytes).toString();
}

/** Reads whose record is a path and whether to watch it. */
const watchedReads = new Map<number, 'exists' | 'getData' | 'getChildren' | 'getChildren2'>([
  [OpCode.exists, 'exists'],
  [OpCode.getData, 'getData'],
  [OpCode.getChildren, 'getChildren'],
  [OpCode.getChildren2, 'getChildren2'],
]);
