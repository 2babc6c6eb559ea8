import type { Cluster, Level } from '@meerkat/api';
import { counted, isServing } from '@meerkat/api/text';
import { foundingText } from '@meerkat/engine';
import { asZxid, epochOf, formatZxid } from '@meerkat/protocol';
import type { Survey, SurveyedMember } from '../probes/survey.ts';
import { assessed, critical, type Finding, namesOf, ok, skipped, warning } from './finding.ts';
import { thresholds } from './thresholds.ts';

/**
 * Checks the ports, role, lag and version of each member, and that there is one leader.
 *
 * @param hasHealth whether a member has told the health. It knows better whether there is a leader
 */
export function checkEnsemble(survey: Survey, hasHealth = false): Finding[] {
  const { members, quorum } = survey;
  const leaders = members.filter(({ state }) => state === 'leader' || state === 'standalone');
  const findings = members.flatMap((member) => [
    assessed(stateOf(member, leaders[0], survey), (health) => levelOf(member, health)),
    ...portProblems(member),
  ]);
  const hasLearner = members.some(({ state }) => state === 'follower' || state === 'observer');
  if (leaders.length > 1) {
    findings.push(
      critical(
        `${namesOf(leaders)} all accept writes`,
        'Unless an election has just ended, stop the clients and compare the server.N lines.',
      ),
    );
  } else if (
    !hasHealth &&
    leaders.length === 0 &&
    !hasLearner &&
    members.some(({ state }) => state !== 'unknown')
  ) {
    findings.push(
      critical(
        'none of the asked servers accepts writes',
        'Start a majority of the voters, and read their logs.',
      ),
    );
  }
  if (quorum === null && (hasLearner || leaders[0]?.state === 'leader')) {
    findings.push(
      skipped(
        'the list of members is unknown',
        'Pass a zoo.cfg, or add conf to 4lw.commands.whitelist.',
      ),
    );
  }
  const versions = new Set(members.flatMap(({ version }) => version ?? []));
  if (versions.size > 1) {
    findings.push(warning(`the members run ${[...versions].join(' and ')}`, 'Finish the upgrade.'));
  }
  return findings;
}

/** The health covers neither a member that it cannot ask, nor the way to a client port. */
function levelOf({ id, address, state }: SurveyedMember, cluster: Cluster): Level | undefined {
  const seen = cluster.members.find((each) =>
    id === null ? each.address === address : each.id === String(id),
  );
  if (seen === undefined || seen.state === 'unknown' || state === 'unknown') return undefined;
  return state === 'unreachable' && isServing(seen.state) ? undefined : cluster.health.level;
}

function stateOf(
  member: SurveyedMember,
  leader: SurveyedMember | undefined,
  survey: Survey,
): Finding {
  const { name, address, state, failure, zxid, version } = member;
  if (state === 'unknown') {
    return skipped(
      `no usable client port of ${name} is known`,
      'Pass --server, or --client-configuration for TLS.',
    );
  }
  if (state === 'unreachable') {
    return warning(
      `${name} does not answer at ${address}: ${failure}`,
      unreachableRemedy(member, survey),
    );
  }
  if (member.waitText) {
    return critical(
      `${name} has no leader: ${member.waitText}`,
      member.waitText.startsWith(foundingText)
        ? 'Set the other voters up.'
        : 'See docs/guides/recovery.md#a-majority-has-lost-its-disks.',
    );
  }
  if (zxid === null || state === 'read-only') {
    return warning(`${name} has no leader`, 'Its log has the reason.');
  }
  const measured = `${name} is ${state} at ${formatZxid(zxid)}, version ${version}`;
  const leading = asZxid(leader?.zxid ?? zxid);
  // Before the first transaction of an epoch, only the leader shows the new epoch.
  const lag = leading - Math.max(zxid, epochOf(leading) * 2 ** 32);
  if (lag <= thresholds.lagTransactions) return ok(measured);
  return warning(
    `${measured}, ${counted(lag, 'transaction')} behind`,
    'Check its disk and its link to the leader.',
  );
}

function unreachableRemedy({ failure, ports }: SurveyedMember, { usesTls }: Survey): string {
  const tls = usesTls ? '' : ' TLS needs --client-configuration.';
  if (failure === 'ECONNREFUSED') {
    return ports.some((port) => port.failure === null)
      ? `Its port for members is open, so check the client port.${tls}`
      : `Its log says why it does not run. Remove that cause, and start it.${ports.length > 0 ? '' : tls}`;
  }
  if (failure === 'there is no answer' || failure === 'ETIMEDOUT') return silenceRemedy;
  return `Check that address, and look for a refusal in its log.${tls}`;
}

const silenceRemedy =
  'Look for a process that hangs, a machine that is down, or a firewall that drops packets.';

function* portProblems({ name, state, ports }: SurveyedMember): Generator<Finding> {
  for (const { kind, address, failure } of ports) {
    // Only a leader has to listen at its quorum port. A refusal shows that packets get there.
    const isIdle = kind === 'quorum' && state !== 'leader' && failure === 'ECONNREFUSED';
    if (failure === null || isIdle) continue;
    yield warning(
      `the ${kind} port of ${name}, ${address}, is closed: ${failure}`,
      failure === 'ETIMEDOUT'
        ? silenceRemedy
        : 'Start that member, or open the port in the firewall.',
    );
  }
}
