import type { ServerConfig } from '../../configuration/settings/server-config.ts';
import type { NodePeerNetwork } from '../../ports/node-peer-network.ts';
import type { MemberSecurity } from './member-security.ts';

/** The lines of `mntr` about the connections between members; none for a standalone server. */
export function* memberMetrics(
  config: ServerConfig,
  network: NodePeerNetwork,
  security: MemberSecurity | null,
): Generator<[string, number]> {
  if (config.replica.ensemble === null) return;
  yield ['meerkat_plain_peer_links', network.plainLinkCount];
  const sasl = security?.sasl ?? null;
  if (sasl !== null) yield ['meerkat_quorum_sasl_reload_failed', Number(sasl.hasReloadFailed())];
}
