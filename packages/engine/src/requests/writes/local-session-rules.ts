/** Finds requests that need a global session (`QuorumZooKeeperServer.checkUpgradeSession`). */
import {
  CreateFlag,
  JuteError,
  type JuteReader,
  OpCode,
  skipKeeperFields,
  skipRaiseHeader,
} from '@meerkat/protocol';
import { readAclVector } from '../../access/acl-wire.ts';

/**
 * Whether a request creates an ephemeral znode, possibly within a multi. As in Java, createTTL does
 * not count. Returns false for malformed requests, which fail later.
 *
 * @param reader positioned at the record, before and after the call
 */
export function createsEphemeral(type: OpCode, reader: JuteReader): boolean {
  const isCreate =
    type === OpCode.create || type === OpCode.create2 || type === OpCode.createIfNotExists;
  if (!isCreate && type !== OpCode.multi) return false;
  const start = reader.position;
  try {
    return type === OpCode.multi ? multiCreatesEphemeral(reader) : isEphemeral(readFlags(reader));
  } catch (error) {
    if (!(error instanceof JuteError)) throw error;
    return false;
  } finally {
    reader.position = start;
  }
}

function multiCreatesEphemeral(reader: JuteReader): boolean {
  for (;;) {
    const type = reader.readInt() as OpCode;
    const isDone = reader.readBoolean();
    reader.readInt();
    if (isDone) return false;
    const code = skipRaiseHeader(reader, type);
    switch (code) {
      case OpCode.create:
      case OpCode.create2:
      case OpCode.createIfNotExists:
        if (isEphemeral(readFlags(reader))) return true;
        break;
      case OpCode.createContainer:
        readFlags(reader);
        break;
      case OpCode.createTTL:
        readFlags(reader);
        reader.readInt();
        reader.readInt();
        break;
      case OpCode.setData:
        reader.readString();
        reader.skipBuffer();
        reader.readInt();
        break;
      case OpCode.delete:
      case OpCode.check:
        reader.readString();
        reader.readInt();
        break;
      default:
        reader.skipBuffer();
        if (!skipKeeperFields(reader, code)) return false;
    }
  }
}

/** Reads the flags of a CreateRequest. */
function readFlags(reader: JuteReader): number {
  reader.readString();
  reader.skipBuffer();
  readAclVector(reader);
  return reader.readInt();
}

function isEphemeral(flags: number): boolean {
  return flags === CreateFlag.ephemeral || flags === CreateFlag.ephemeralSequential;
}
