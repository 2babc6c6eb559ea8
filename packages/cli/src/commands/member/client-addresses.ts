/**
 * Keeps the `server.N` lines fit for Curator. As soon as one line has a plain client address,
 * Curator replaces its connect string with those addresses. So all lines have one, or none.
 *
 * An ensemble without any stays so. With them, Curator would leave its TLS port or its proxy, and
 * some versions their chroot.
 */
import type { Reconfiguration } from '@meerkat/client';
import {
  formatMember,
  isWildcardHost,
  parseMember,
  type QuorumConfig,
  type QuorumMember,
} from '@meerkat/engine';
import { hiddenFromCurator } from '@meerkat/server/offline';
import type { InitFolder } from '../../folder/init-folder.ts';
import {
  formatAddress,
  isLoopback,
  isSameHost,
  type Member,
  memberOfLine,
} from '../../folder/manifest.ts';
import { clientPartLike } from '../../folder/member-files.ts';
import { readSettings, valuesOf } from '../../folder/settings-file.ts';
import { readRevision } from '../../folder/settings-record.ts';

/** The lines that a reconfiguration adds or replaces, and the member that it removes. */
export interface LineChange {
  readonly joining?: readonly QuorumMember[];
  readonly leaving?: number | undefined;
}

/** Returns the request for a change. Only a whole list may have a new line without a port. */
export function requestOf(
  config: QuorumConfig,
  { joining = [], leaving }: LineChange,
): Reconfiguration {
  const fromConfig = BigInt(config.version);
  const textOf = (line: QuorumMember): string => `server.${line.id}=${formatMember(line)}`;
  if (joining.every(({ client, secureClient }) => (client ?? secureClient) !== null)) {
    return {
      joining: joining.map(textOf),
      leaving: leaving === undefined ? [] : [`${leaving}`],
      fromConfig,
    };
  }
  const kept = [...config.members.values()].filter(
    ({ id }) => id !== leaving && !joining.some((line) => line.id === id),
  );
  return { newMembers: [...kept, ...joining].map(textOf), fromConfig };
}

/** Gives a new member the kinds of client addresses that its model has in the ensemble now. */
export function withAddressesLike(model: Member, config: QuorumConfig, member: Member): Member {
  const line = config.members.get(model.id);
  if (line === undefined) return member;
  // A member of `meerkat init` gets a plain port only if all have one, and its host has none.
  const needsPlainPort = [...config.members.values()].every(
    ({ client, addresses }) =>
      client !== null && !addresses.some(({ host }) => isSameHost(host, member.host)),
  );
  const client = member.adopted || needsPlainPort ? line.client : null;
  const isOnAllAddresses = line.secureClient !== null && isWildcardHost(line.secureClient.host);
  const isUsual =
    !member.adopted && client === null && (isOnAllAddresses || isLoopback(model.host));
  const like = memberOfLine({ ...line, client }, { ...model, adopted: model.adopted ?? 'tls' });
  return isUsual || like === null
    ? member
    : { ...member, clientPart: clientPartLike(like, member) };
}

/**
 * Returns the change that shows Curator the members that it misses; null if there is none. A line
 * gets only addresses on which its member listens already.
 */
export function completionOf(config: QuorumConfig, folder: InitFolder): LineChange | null {
  const joining = hiddenFromCurator([...config.members.values()])
    // A line with only a TLS port may be the result of closing the other one.
    .filter(
      ({ id, client, secureClient }) => (client ?? secureClient) === null && folder.hasMember(id),
    )
    .map((line) => parseMember(line.id, formatMember(line) + clientPartInKeys(folder, line.id)))
    .filter((line) => line.client !== null && hiddenFromCurator([line]).length === 0);
  return joining.length === 0 || config.groups !== null ? null : { joining };
}

/** Prefers the revision, because zoo.cfg may have changes that no set-up has applied. */
function clientPartInKeys(folder: InitFolder, id: number): string {
  const values =
    readRevision(folder.member(id))?.values ??
    Object.fromEntries(valuesOf(readSettings(folder.member(id, 'zoo.cfg'))));
  const parts = ['clientPort', 'secureClientPort'].map((key) => {
    const [host, port] = [values[`${key}Address`] || '0.0.0.0', values[key]];
    return port ? `;${formatAddress(host, Number(port))}` : ';';
  });
  return parts.join('');
}
