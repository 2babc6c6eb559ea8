import { isServing, namesText } from '@meerkat/api/text';
import { bracketed, isWildcardHost, type QuorumConfig } from '@meerkat/engine';
import { reportedUnreached, reportedWait } from '../../members/wait-report.ts';
import type { Survey, SurveyedMember } from './survey.ts';

/**
 * Explains why a member has no leader; null if it serves or does not tell. A member that reaches
 * nobody advises starting the others, so its own text is replaced if the survey shows them serving.
 *
 * @param lines those of the answering member, which count only if it serves
 */
export function waitTextOf(
  { facts, members }: Survey,
  member: SurveyedMember,
  lines: QuorumConfig['members'],
): string | null {
  if (isServing(member.state)) return null;
  const serves = (id: number): boolean =>
    members.some((each) => each.id === id && isServing(each.state));
  const unreached = reportedUnreached(member).filter(([id]) => serves(id));
  if (unreached.length === 0 || !serves(facts.id)) return reportedWait(member);
  const targets = unreached.map(([id, address]) => `server ${id} at ${address}`);
  const verb = targets.length > 1 ? 'serve' : 'serves';
  const cause = `Server ${member.id} cannot reach ${namesText(targets, 'en')}, which ${verb}.`;
  const others = unreached.flatMap(([id, address]) => {
    // A member's own line can have a wildcard, which only says something about the port.
    const hostOf = (host: string): string =>
      isWildcardHost(host) ? address.replace(/:\d+$/, '') : bracketed(host);
    const known = lines
      .get(id)
      ?.addresses.map(({ host, electionPort }) => `${hostOf(host)}:${electionPort}`)
      .join('|');
    return known === undefined || known === address ? [] : `${known} in its line server.${id}`;
  });
  if (others.length === 0) return `${cause} Check DNS and the firewalls between them.`;
  const those = others.length > 1 ? 'those lines' : 'that line';
  return `${cause} Server ${facts.id} has ${namesText(others, 'en')}. If server ${member.id} is meant to have the same, correct ${those} there, and restart it.`;
}
