import { isIP } from 'node:net';
import { isWildcardHost, type QuorumConfig, type QuorumMember } from '@meerkat/engine';
import { findMyId } from './my-id.ts';
import { ConfigurationError, type SettingPlace } from './settings/configuration-error.ts';
import type { ConfigurationDraft } from './settings/draft.ts';
import { type ListeningAddress, portKinds } from './settings/server-config.ts';

/**
 * Sets the addresses of the listener from the keys of both client ports.
 *
 * @throws ConfigurationError when there is no port, or the keys contradict each other
 */
export function finishClientAddresses(draft: ConfigurationDraft, place: SettingPlace): void {
  const { clientPort, clientPortAddress, secureClientPort, secureClientPortAddress } = draft;
  const { listener } = draft.server;
  if (clientPort === null && secureClientPort === null)
    throw new ConfigurationError(
      place,
      'Cannot start without clientPort; add the line clientPort=2181',
      'clientPort',
    );
  if (secureClientPort === null && secureClientPortAddress !== null)
    throw new ConfigurationError(
      place,
      'Cannot use secureClientPortAddress without secureClientPort; add the line secureClientPort=2281',
      'secureClientPort',
    );
  if (
    clientPort === secureClientPort &&
    clientPort !== 0 &&
    clientPortAddress === secureClientPortAddress
  )
    throw new ConfigurationError(
      place,
      `Cannot use ${clientPort} as both clientPort and secureClientPort; change one, or replace secureClientPort by client.portUnification=true`,
    );
  listener.port = clientPort;
  listener.host = hostToListenOn(clientPortAddress);
  if (secureClientPort !== null)
    listener.secure = { host: hostToListenOn(secureClientPortAddress), port: secureClientPort };
}

/** For a wildcard address, Java listens on all addresses of both IP versions. */
export function hostToListenOn(host: string | null): ListeningAddress['host'] {
  return host === null || isWildcardHost(host) ? null : host;
}

/**
 * Uses the client addresses of the member's own line.
 *
 * @throws ConfigurationError when they contradict `clientPort` or `secureClientPort`
 */
export function applyOwnClientAddress(
  draft: ConfigurationDraft,
  own: QuorumMember,
  place: SettingPlace,
): void {
  for (const kind of portKinds) {
    const address = own[kind];
    if (address === null) continue;
    const key = `${kind}Port` as const;
    const port = draft[key];
    const host = draft[`${key}Address`] ?? '0.0.0.0';
    if (port !== null && (port !== address.port || areDifferentHosts(host, address.host))) {
      throw new ConfigurationError(
        place,
        `Cannot serve clients at two addresses: ${key} is ${host}:${port}, but server.${own.id} has ${address.host}:${address.port}; make them equal, or remove ${key}`,
      );
    }
    draft[key] = address.port;
    draft[`${key}Address`] = hostToListenOn(address.host);
  }
}

/** Uses the client addresses of a single `server.N` line, unless `myid` has another number. */
export function applyStandaloneClientAddress(
  draft: ConfigurationDraft,
  config: QuorumConfig,
): void {
  const [member] = config.members.values();
  for (const kind of portKinds) {
    const address = member?.[kind] ?? null;
    if (address === null || draft[`${kind}Port`] !== null) continue;
    const myId = draft.dataDir === null ? null : findMyId(draft.dataDir);
    if (myId !== null && myId !== member?.id) return;
    draft[`${kind}Port`] = address.port;
    draft[`${kind}PortAddress`] ??= hostToListenOn(address.host);
  }
}

/** Whether two hosts are different IP addresses. Names are not resolved here. */
function areDifferentHosts(host: string, other: string): boolean {
  if (isWildcardHost(host)) return false;
  return isIP(host) !== 0 && isIP(other) !== 0 && host !== other;
}
