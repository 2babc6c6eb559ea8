/** Assesses the certificates in a survey. Commands and the console only show the result. */
import type { ClusterCertificate, Level } from '@meerkat/api';
import type { Expiry } from '../../base/client-stream.ts';
import { serverLimits } from '../../base/limits.ts';
import { byUrgency, certificatesOf } from '../../members/certificate-report.ts';
import type { Survey, SurveyedMember } from './survey.ts';

/**
 * Returns the certificates of the members, their authorities and the urgent users, by their end.
 */
export function clusterCertificates(survey: Survey): ClusterCertificate[] {
  const all = [...survey.members.flatMap((member) => ofMember(member, survey)), ...ofUsers(survey)];
  // One certificate can serve several ports.
  const distinct = new Map(all.map((each) => [JSON.stringify(each), each]));
  return [...distinct.values()].sort((a, b) => a.expiresMs - b.expiresMs);
}

type Prospect = 'usesExpired' | 'hasExpiredFiles' | 'hasUnusableFiles' | 'hasRenewedFiles';

/** Says whether a member gets new links with the others, now and after a restart. */
export function linkProspects(
  member: SurveyedMember,
  { timeMs }: Survey,
): Record<Prospect, boolean> {
  const report = certificatesOf(member);
  const [inUseMs, storedMs] = [
    report?.linksUntilMs ?? Infinity,
    report?.rejoinsUntilMs ?? Infinity,
  ];
  const neededMs = timeMs + serverLimits.expiry.restartMs;
  const hasUnusableFiles = report?.hasUnusableFiles === true;
  return {
    usesExpired: inUseMs < neededMs,
    hasExpiredFiles: storedMs < neededMs,
    hasUnusableFiles,
    // Only a member that does not reload its stores has better files than it uses.
    hasRenewedFiles: !hasUnusableFiles && storedMs > inUseMs && storedMs >= neededMs,
  };
}

function ofMember(member: SurveyedMember, survey: Survey): ClusterCertificate[] {
  const { timeMs } = survey;
  const own = certificatesOf(member)?.own;
  if (own !== undefined) {
    return own.map((certificate) => ({
      kind: certificate.isAuthority ? 'authority' : 'member',
      level: levelOf(certificate, timeMs, certificate.isEnforced),
      member: member.name,
      subject: certificate.subject,
      expiresMs: certificate.endMs,
    }));
  }
  const known = refusedEnd(member, survey);
  return known === null ? [] : [{ kind: 'member', member: member.name, subject: null, ...known }];
}

type End = Pick<ClusterCertificate, 'level' | 'expiresMs'>;

/** A member with an expired certificate cannot be asked, but the others have seen the reason. */
function refusedEnd({ id, state }: SurveyedMember, { members }: Survey): End | null {
  if (state !== 'unreachable') return null;
  const refused = new Map(members.flatMap((member) => certificatesOf(member)?.refused ?? []));
  const expiresMs = refused.get(id);
  return expiresMs === undefined ? null : { level: 'critical', expiresMs };
}

/** A user's certificate is never critical: the ensemble works, and the user may have a new one. */
function ofUsers({ members }: Survey): ClusterCertificate[] {
  const all = members
    .flatMap((each) => certificatesOf(each)?.users.map((user) => ({ ...user, each })) ?? [])
    .sort(byUrgency);
  return all
    .filter((user) => all.find(({ subject }) => subject === user.subject) === user)
    .slice(0, serverLimits.expiry.usersMax)
    .map((user) => ({
      kind: 'client',
      level: user.dueMs === null ? 'ok' : 'warning',
      member: user.each.name,
      subject: user.subject,
      expiresMs: user.endMs,
    }));
}

function levelOf({ endMs, dueMs }: Expiry, nowMs: number, isEnforced: boolean): Level {
  if (isEnforced && endMs < nowMs) return 'critical';
  return dueMs !== null && dueMs <= nowMs ? 'warning' : 'ok';
}
