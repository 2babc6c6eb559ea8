/**
 * Reads and writes ACL vectors. The open ACL, which nearly every znode has, is recognised and
 * written as bytes, without objects.
 */
import { type Acl, type JuteReader, type JuteWriter, writeAcl } from '@meerkat/protocol';
import { openAcl, openAclBytes } from '../tree/znodes/acl-table.ts';

/**
 * An ACL entry of a request. Scheme and id can be null: clients that encode empty strings as null
 * send `auth` entries like that (python-zk/kazoo#74).
 */
export interface RequestedAcl {
  readonly perms: number;
  readonly id: { readonly scheme: string | null; readonly id: string | null };
}

/**
 * Reads an ACL vector.
 * @returns `openAcl` itself for the open ACL; null when the count is -1
 */
export function readAclVector(reader: JuteReader): readonly RequestedAcl[] | null {
  if (skipOpenAcl(reader)) return openAcl;
  const count = reader.readVectorCount(12);
  if (count === -1) return null;
  const acl: RequestedAcl[] = [];
  for (let i = 0; i < count; i++) {
    const perms = reader.readInt();
    const scheme = reader.readNullableString();
    acl.push({ perms, id: { scheme, id: reader.readNullableString() } });
  }
  return acl;
}

/** Skips an ACL vector. */
export function skipAclVector(reader: JuteReader): void {
  if (skipOpenAcl(reader)) return;
  const count = reader.readVectorCount(12);
  for (let i = 0; i < count; i++) {
    reader.readInt();
    reader.skipBuffer();
    reader.skipBuffer();
  }
}

/** Writes an ACL vector. */
export function writeAclVector(writer: JuteWriter, acl: readonly Acl[]): void {
  if (acl === openAcl) {
    writer.writeView(openAclView, 0, openAclBytes.length);
    return;
  }
  writer.writeInt(acl.length);
  for (const entry of acl) writeAcl(writer, entry);
}

/** Skips an ACL vector and returns true, if it is the open ACL. */
export function skipOpenAcl(reader: JuteReader): boolean {
  const count = openAclBytes.length;
  if (reader.remaining < count) return false;
  const { view, position } = reader;
  const last = count - 4;
  let difference = view.getInt32(position + last) ^ openAclView.getInt32(last);
  for (let i = 0; i < last; i += 4)
    difference |= view.getInt32(position + i) ^ openAclView.getInt32(i);
  if (difference !== 0) return false;
  reader.position += count;
  return true;
}

const openAclView = new DataView(openAclBytes.slice().buffer);
