import { formatZxid } from '@meerkat/protocol';
import type { SurveyedMember } from '../probes/survey.ts';
import { critical, type Finding, lacksWord, namesOf, ok, skipped } from './finding.ts';

/** Compares the digests of the members' trees at the last zxid that all of them have noted. */
export function checkAgreement(members: readonly SurveyedMember[]): Finding[] {
  if (members.every(({ state }) => state === 'standalone')) return [ok('a standalone server')];
  const silent = lacksWord(
    members.filter(({ digests }) => digests === null),
    'hash',
  );
  const answering = members.filter(({ digests }) => digests !== null);
  if (answering.length < 2 && silent.length > 0) return silent;
  return [compare(answering.filter(({ digests }) => digests?.size !== 0)), ...silent];
}

function compare(members: readonly SurveyedMember[]): Finding {
  const zxid = [...(members[0]?.digests?.keys() ?? [])].findLast((one) =>
    members.every(({ digests }) => digests?.has(one)),
  );
  if (zxid === undefined || members.length < 2) {
    return skipped(
      'the members have noted no digest at the same zxid',
      'Try again after 128 transactions.',
    );
  }
  const digestOf = ({ digests }: SurveyedMember) => digests?.get(zxid);
  const odd = members.filter(
    (member) =>
      2 * members.filter((other) => digestOf(other) === digestOf(member)).length <= members.length,
  );
  const at = `at ${formatZxid(zxid)}`;
  if (odd.length === 0) return ok(`${namesOf(members)} have the same digest ${at}`);
  const page = 'docs/guides/monitoring.md#a-member-has-another-tree';
  if (odd.length === members.length) {
    return critical(
      `the trees of ${namesOf(odd)} differ ${at}, without a majority`,
      `Compare them with a backup: ${page}.`,
    );
  }
  return critical(
    `the tree of ${namesOf(odd)} differs from the majority ${at}`,
    `Stop it, and let it take the leader's state: ${page}.`,
  );
}
