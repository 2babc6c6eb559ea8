import {
  type Expectation,
  type JuteReader,
  kindMarker,
  OpCode,
  type ReaderZone,
  readerZonesPrefix,
  writeExpectations,
} from '@meerkat/protocol';
import { type Acl, type AclEntry, validateAcl } from '../base/acl.ts';
import { toClientPath } from '../base/paths.ts';
import { readStat, type Stat } from '../base/stat.ts';
import { decodeStrings } from './children.ts';
import { encodeAcl } from './create.ts';
import { encodePath } from './data.ts';
import type { Operation } from './operation.ts';
import { validateVersion } from './values.ts';

/** A znode's ACL and Stat. */
export interface AclAndStat {
  /** For clients without the permission ADMIN, the server masks digests: `user:x`. */
  readonly acl: Acl;
  readonly stat: Stat;
}

/** What `getAclAndKind` returns. */
export interface AclAndKind extends AclAndStat {
  /** The TTL, 0 for none, or `containerTtl`. Undefined if the server does not tell. */
  readonly ttlMs?: number | undefined;
}

/** The body of a setACL request. */
export interface SetAclBody {
  readonly acl: Acl;
  readonly version: number;
  readonly expect?: Expectation | undefined;
}

/** An identity of the client, as the server has authenticated it. */
export interface ClientIdentity {
  readonly scheme: string;
  /** The name of the user; for `digest` without the hash. */
  readonly user: string;
}

export const getAcl: Operation<null, AclAndStat> = {
  opcode: OpCode.getACL,
  action: 'get the ACL of',
  isRead: true,
  encode: encodePath,
  decode(reader) {
    const acl = decodeAcl(reader);
    return { acl, stat: readStat(reader) };
  },
};

/** See `protocol/descriptions.ts`. */
export const getAclAndKind: Operation<null, AclAndKind> = {
  ...getAcl,
  encode(writer, serverPath) {
    writer.writeString(serverPath);
    writer.writeInt(kindMarker);
  },
  decode(reader) {
    const [acl, stat] = [decodeAcl(reader), readStat(reader)];
    return { acl, stat, ttlMs: reader.remaining > 0 ? reader.readLongAsDouble() : undefined };
  },
};

/** See `protocol/descriptions.ts`. */
export const getReaderZones: Operation<null, ReaderZone[]> = {
  opcode: OpCode.getACL,
  action: 'get the readers of',
  isRead: true,
  encode: (writer, serverPath) => writer.writeString(readerZonesPrefix + serverPath),
  decode: (reader, { chroot }) =>
    Array.from({ length: reader.readVectorCount(8) }, () => {
      return { path: toClientPath(chroot, reader.readString()), readers: decodeStrings(reader) };
    }),
};

export const setAcl: Operation<SetAclBody, Stat> = {
  opcode: OpCode.setACL,
  action: 'set the ACL of',
  validate(body, path) {
    validateAcl(body.acl, 'set the ACL of', path);
    validateVersion(body.version, 'set the ACL of', path);
  },
  encode(writer, serverPath, body) {
    writer.writeString(serverPath);
    encodeAcl(writer, body.acl);
    writer.writeInt(body.version);
    writeExpectations(writer, [body.expect]);
  },
  decode: readStat,
};

export const whoAmI: Operation<null, ClientIdentity[]> = {
  opcode: OpCode.whoAmI,
  action: 'get the identities of the client',
  isRead: true,
  encode() {},
  decode(reader) {
    const count = reader.readVectorCount(8);
    const identities: ClientIdentity[] = [];
    for (let i = 0; i < count; i++) {
      const scheme = reader.readString();
      identities.push({ scheme, user: reader.readString() });
    }
    return identities;
  },
};

function decodeAcl(reader: JuteReader): Acl {
  const count = reader.readVectorCount(12);
  const acl: AclEntry[] = [];
  for (let i = 0; i < count; i++) {
    const perms = reader.readInt();
    const scheme = reader.readString();
    acl.push({ perms, scheme, id: reader.readString() });
  }
  return acl;
}
