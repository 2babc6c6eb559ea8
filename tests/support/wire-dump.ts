import {
  OpCode,
  readGetACLResponse,
  readGetChildrenResponse,
  readGetDataResponse,
} from '@meerkat/protocol';
import { operations as op } from '@meerkat/simulator';
import { fourLetterWord } from './four-letter-words.ts';
import { WireClient } from './wire-client.ts';

/** Gives sessions with `auth digest super:test` all permissions. */
export const superUserProperties = {
  'zookeeper.DigestAuthenticationProvider.superDigest': 'super:D/InIHSb7yEEbrWz8b9l71RjZJU=',
} as const;

/**
 * Reads the tree and the sessions of a server as a client, as sorted lines in the format of
 * TreeDump.java. Clients cannot see the owner of containers and TTL nodes, which is 0 here, and the
 * timeouts of sessions, which are omitted.
 */
export async function dumpOverTheWire(port: number): Promise<string[]> {
  const sessions = (await fourLetterWord(port, 'dump')).split('ephemeral nodes dump')[0] ?? '';
  const ids = new Set([...sessions.matchAll(/^\s+0x([0-9a-f]+)/gm)].map((match) => match[1] ?? ''));
  const lines = [...ids].map((id) => `session ${id}`);
  const client = await WireClient.open(port, ['super:test']);
  lines.push(...(await dumpSubtree(client, '/')));
  await client.succeed([OpCode.closeSession, () => {}]);
  client.connection.destroy();
  return lines.sort();
}

/** The lines of TreeDump.java without the fields that clients cannot see. */
export function shownOverTheWire(dump: string): string[] {
  return dump
    .split('\n')
    .filter((line) => line.startsWith('session ') || line.startsWith('node '))
    .map((line) =>
      line
        .replace(/^(session \w+) timeoutMs=\d+$/, '$1')
        .replace(/ephemeralOwner=(8000000000000000|ff\w{14})$/, 'ephemeralOwner=0'),
    )
    .sort();
}

async function dumpSubtree(client: WireClient, path: string): Promise<string[]> {
  const { data, stat } = readGetDataResponse(await client.read(op.getData(path)));
  const { acl } = readGetACLResponse(await client.read(op.onPath(OpCode.getACL, path)));
  const { children } = readGetChildrenResponse(await client.read(op.getChildren(path)));
  const owner = (BigInt(stat.ephemeralOwnerHi >>> 0) << 32n) | BigInt(stat.ephemeralOwnerLo >>> 0);
  const acls = acl?.map(
    ({ perms, id }) => `${escapeText(id.scheme)}:${escapeText(id.id)}:${perms}`,
  );
  const fields = {
    data: data === null ? 'null' : Buffer.from(data).toString('hex'),
    acl: acls?.join(',') ?? 'null',
    czxid: stat.czxid.toString(16),
    mzxid: stat.mzxid.toString(16),
    pzxid: stat.pzxid.toString(16),
    ctime: stat.ctime,
    mtime: stat.mtime,
    version: stat.version,
    // The cversion that clients see counts creations and deletions, the stored one only
    // creations.
    storedCversion: (stat.cversion + stat.numChildren) / 2,
    aversion: stat.aversion,
    ephemeralOwner: owner.toString(16),
  };
  const text = Object.entries(fields).map(([key, value]) => `${key}=${value}`);
  const lines = [`node ${escapeText(path)} ${text.join(' ')}`];
  for (const child of children ?? []) {
    lines.push(...(await dumpSubtree(client, path === '/' ? `/${child}` : `${path}/${child}`)));
  }
  return lines;
}

/** Percent-encodes separators like TreeDump.java. */
function escapeText(text: string): string {
  let escaped = '';
  for (const byte of Buffer.from(text, 'utf8')) {
    const plain = byte > 0x20 && byte < 0x7f && byte !== 0x25 && byte !== 0x2c;
    escaped += plain ? String.fromCharCode(byte) : `%${byte.toString(16).padStart(2, '0')}`;
  }
  return escaped;
}
