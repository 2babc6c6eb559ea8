import { counted } from '@meerkat/api/text';
import { configDifference, votersOf } from '@meerkat/engine';
import type { ConfigurationNotice } from '@meerkat/server';
import { compareSettings } from '@meerkat/server/members';
import { hiddenFromCurator } from '@meerkat/server/offline';
import { curatorText } from '../../../admin/curator-text.ts';
import type { Survey } from '../probes/survey.ts';
import { critical, type Finding, lacksWord, namesOf, ok, orOk, warning } from './finding.ts';

/** Checks the keys of the zoo.cfg, the ids of the members, and that they have the same settings. */
export function checkConfiguration(
  survey: Survey,
  notices: readonly ConfigurationNotice[] | null,
): Finding[] {
  const { quorum, members, own } = survey;
  const keys = (notices ?? []).map(({ level, message }) =>
    level === 'warn' ? warning(message, 'Correct the zoo.cfg.') : ok(message),
  );
  if (quorum === null) {
    if (own.state === 'standalone') return orOk(keys, 'a standalone server');
    return [...keys, ...lacksWord(members, 'conf')];
  }
  const findings = [...wrongIds(survey), ...differences(survey), ...hiddenMembers(survey)];
  const voters = votersOf(quorum).length;
  // The notices of a zoo.cfg have this warning already.
  if (notices === null && voters % 2 === 0 && quorum.groups === null) {
    findings.push(
      warning(
        `${voters} voters survive no more failures than ${voters - 1}`,
        'Add a voter, or make one an observer.',
      ),
    );
  }
  findings.push(
    ...lacksWord(
      members.filter((member) => member.quorum === null),
      'conf',
    ),
  );
  return [...keys, ...orOk(findings, `${counted(voters, 'voter')}; all members agree`)];
}

/**
 * Warns of the members with `acceptLossAutomatically`.
 *
 * @param isInFile whether the examined zoo.cfg has it; its member may not run or answer `mntr`
 */
export function checkAcceptsLoss({ members, ownId }: Survey, isInFile: boolean): Finding[] {
  const accepting = members.filter(
    ({ id, acceptsLoss }) => acceptsLoss || (isInFile && id !== null && id === ownId),
  );
  if (accepting.length === 0) return [];
  return [
    warning(
      `acceptLossAutomatically is set on ${namesOf(accepting)}, so acknowledged writes can be lost`,
      'Remove it unless you can throw the data away.',
    ),
  ];
}

function* wrongIds({ members, own, ownId }: Survey): Generator<Finding> {
  const remedy = 'Write the N of its own server.N line into its file myid, and restart it.';
  for (const { id, name, claimedId, address, ports } of members) {
    if (claimedId !== null && claimedId !== id) {
      yield critical(`${name} at ${address} runs with myid ${claimedId}`, remedy);
    }
    // A member with a copied id cannot listen at the ports of that id, so it does not run.
    const taken = ports.find(({ failure }) => failure === null);
    if (id === ownId && own.failure === 'ECONNREFUSED' && taken !== undefined) {
      yield critical(
        `this member is down and has myid ${id}, but ${name} runs at ${taken.address}`,
        remedy,
      );
    }
  }
}

/** Without reconfigurations, each member shows its clients the lines of its own file. */
function* hiddenMembers(survey: Survey): Generator<Finding> {
  const hidden = [survey, ...survey.members].flatMap(({ quorum }) =>
    hiddenFromCurator([...(quorum?.members.values() ?? [])]).map(({ id }) => `server.${id}`),
  );
  if (hidden.length > 0) yield warning(...curatorText([...new Set(hidden)]));
}

function* differences({ quorum, members }: Survey): Generator<Finding> {
  for (const member of members) {
    const difference = quorum && member.quorum && configDifference(quorum, member.quorum);
    if (difference === null) continue;
    yield critical(
      `${member.name} runs with other members: ${difference}`,
      'Give all members the same server.N lines, groups and weights, and restart the changed ones.',
    );
  }
  const { settings } = compareSettings(
    members.map(({ id, name, conf }) => ({ id: id ?? 0, name, conf })),
  );
  for (const { key, values, differs } of settings) {
    if (!differs || key.startsWith('server.')) continue;
    const each = members.map(({ name }, i) => `${values[i] ?? 'unknown'} on ${name}`);
    yield warning(`${key} is ${each.join(', ')}`, 'Give all members the same value.');
  }
}
