import type { ClusterMember } from '@meerkat/api';
import { isServing, neededCores } from '@meerkat/api/text';
import { bracketed, parseQuorumConfig } from '@meerkat/engine';
import { asZxid, epochOf, formatZxid } from '@meerkat/protocol';
import { hiddenFromCurator } from '../../base/curator-addresses.ts';
import { adminLimits } from '../base/limits.ts';
import { absenceOf } from './absences.ts';
import { linkProspects } from './cluster-certificates.ts';
import { waitTextOf } from './member-wait.ts';
import { slownessOf } from './slowness.ts';
import { adviceByState, stopAdvice } from './stop-advice.ts';
import { lagOf, leaderOf, measuredBy, type Survey, type SurveyedMember } from './survey.ts';

/** Describes the members of a survey for the API. */
export function describeMembers(survey: Survey): ClusterMember[] {
  const leader = leaderOf(survey);
  const lines = parseQuorumConfig(survey.facts.configurations[0] ?? '').members;
  const hidden = hiddenFromCurator([...lines.values()]);
  return survey.members.map((member) => {
    const { id, name, host, state, zxid } = member;
    const figure = (key: string): number | null => member.figures.get(key) ?? null;
    const address = member.client ?? member.secureClient;
    const lag = measuredBy(leader, id, 'acks_pending') ?? lagOf(member, leader);
    const isBehind =
      member !== leader && isServing(state) && (lag ?? 0) > adminLimits.lagTransactionsMax;
    const syncOverdueMs = Math.round(1000 * (figure('meerkat_sync_overdue_seconds') ?? 0));
    const droppedAuditEvents = figure('meerkat_audit_dropped_events') ?? 0;
    const [cores, tlsClients] = [figure('meerkat_cores'), figure('meerkat_tls_connections') ?? 0];
    const sync = syncOf(member, leader);
    const absence = absenceOf(survey, member);
    const wait = waitTextOf(survey, member, lines);
    const validSeconds = figure('meerkat_certificate_expires_seconds');
    const { usesExpired, hasUnusableFiles, hasRenewedFiles } = linkProspects(member, survey);
    return {
      id: String(id),
      name,
      host,
      address: address === null ? null : `${bracketed(address.host)}:${address.port}`,
      adminUrl: adminUrlOf(member),
      self: id === survey.facts.id,
      voter: member.isVoter,
      state,
      ...releaseOf(member.version ?? ''),
      zxid: zxid === null ? null : `0x${zxid.toString(16)}`,
      lagTransactions: member === leader ? null : lag,
      latencyMs: figure(
        member.figures.has('meerkat_server_id') ? 'meerkat_latency_ms' : 'avg_latency',
      ),
      requestsPerSecond: figure('meerkat_requests_per_second'),
      connections: figure('num_alive_connections'),
      outstanding: figure('outstanding_requests'),
      znodes: figure('znode_count'),
      ackMs: measuredBy(leader, id, 'ack_ms'),
      pingMs: measuredBy(leader, id, 'ping_ms'),
      fsyncMs: figure('meerkat_fsync_ms'),
      busyRatio: figure('meerkat_busy_ratio'),
      stop: adviceByState(state) ?? stopAdvice(survey, id),
      slow: slownessOf(survey, member),
      ...(isBehind && { isBehind }),
      ...(sync && { sync }),
      ...(absence && { absence }),
      ...(wait && { wait }),
      ...(validSeconds !== null && { certificateExpiresMs: survey.timeMs + 1000 * validSeconds }),
      ...(usesExpired && { usesExpired }),
      ...(hasUnusableFiles && { hasUnusableFiles }),
      ...(hasRenewedFiles && { hasRenewedFiles }),
      ...(syncOverdueMs > 0 && { syncOverdueMs }),
      ...(survey.operations?.joining.includes(id) === true && { isJoining: true }),
      ...(hidden.some((line) => line.id === id) && { isHiddenFromCurator: true }),
      ...(cores !== null &&
        cores < neededCores(tlsClients) && { excessLoad: { cores, tlsClients } }),
      ...(droppedAuditEvents > 0 && { droppedAuditEvents }),
      ...(figure('meerkat_accepts_loss') === 1 && { acceptsLoss: true }),
    };
  });
}

function syncOf({ figures }: SurveyedMember, leader: SurveyedMember | null): ClusterMember['sync'] {
  const [znodes, zxid] = [figures.get('meerkat_sync_znodes'), figures.get('meerkat_sync_zxid')];
  const [total, newest] = [leader?.figures.get('znode_count'), leader?.zxid];
  // The leader's tree can shrink meanwhile.
  if (znodes !== undefined)
    return total ? { znodes, share: Math.min(1, znodes / total) } : { znodes };
  if (zxid === undefined) return undefined;
  const isCountable = newest && newest >= zxid && epochOf(asZxid(newest)) === epochOf(asZxid(zxid));
  return { zxid: formatZxid(zxid), ...(isCountable && { transactionsLeft: newest - zxid }) };
}

function adminUrlOf({ host, figures }: SurveyedMember): string | null {
  const port = figures.get('meerkat_admin_port');
  const scheme = figures.get('meerkat_admin_https') === 1 ? 'https' : 'http';
  return port === undefined ? null : `${scheme}://${bracketed(host)}:${port}`;
}

/** Reads `3.10.0-meerkat-1.2.3` and `3.8.0-<commit>`. */
function releaseOf(text: string): Pick<ClusterMember, 'product' | 'version'> {
  const [, zooKeeper, meerkat] = /^([\d.]+)(?:-meerkat-([\w.-]+))?/.exec(text) ?? [];
  if (zooKeeper === undefined) return { product: null, version: null };
  return {
    product: meerkat === undefined ? 'ZooKeeper' : 'Meerkat',
    version: meerkat ?? zooKeeper,
  };
}
