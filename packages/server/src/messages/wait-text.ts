/** Says which voters a member without a leader waits for, why, and what to do. */
import {
  bracketed,
  type EnsembleConfig,
  formatMember,
  type LeaderWait,
  PeerState,
  parseQuorumConfig,
  QuorumConfigError,
  type QuorumMember,
  type QuorumView,
  type VoterContact,
} from '@meerkat/engine';
import { shellWord } from '@meerkat/protocol';

/** The state of a voter, as far as it is known. */
type Finding =
  | 'refused'
  | 'timedOut'
  | 'unresolved'
  | 'failed'
  | 'closes'
  | 'noReturn'
  | 'silent'
  | 'dialling'
  | 'unlisted'
  | 'looking'
  | 'follows'
  | 'leads';

/** Returns the wait of a member for its status; null if it is listed and serves. */
export function waitOf(
  member: (ListedMember & { readonly leaderWait: LeaderWait | null }) | null,
): { text: string; seemsUnlisted: boolean } | null {
  const wait = member?.leaderWait;
  if (wait) return { text: leaderWaitText(wait), seemsUnlisted: seemsUnlisted(wait) };
  const text = unlistedText(member);
  return text === null ? null : { text, seemsUnlisted: true };
}

/** Returns whole sentences: the voters that are needed, what is known of each, and the remedies. */
export function leaderWaitText(wait: LeaderWait): string {
  const states = wait.voters.map((voter) => voterText(voter, findingOf(voter, wait), wait.view));
  const known = states.length === 0 ? '' : ` Of the others, ${states.join('; ')}.`;
  return [needText(wait) + known, ...remediesOf(wait)].join(' ');
}

/** Whether the running voters do not seem to have this member in their configuration. */
export function seemsUnlisted(wait: LeaderWait): boolean {
  if (wait.view.member(wait.self.id) === null) return true;
  const findings = wait.voters.map((voter) => findingOf(voter, wait));
  if (findings.includes('unlisted')) return true;
  // A member tells no reason to a server that it does not admit.
  const isTurnedAway = findings.includes('closes') || findings.includes('noReturn');
  return isTurnedAway && !wait.hasJoined && wait.voters.every(({ vote }) => vote === null);
}

/**
 * Returns the advice for a server that has a line of its own, but is not in the configuration in
 * force; else null. It may follow and serve, but the others answer none of its inquiries.
 */
export function unlistedText(member: ListedMember | null): string | null {
  if (member === null) return null;
  const { myId, members } = member.context.ensemble;
  const self = members.members.get(myId);
  if (self === undefined || member.view.member(myId) !== null) return null;
  return `Server ${myId} is not in the configuration: it has no vote, and cannot see the state of the others. ${additionText(self)} If it was removed, stop it.`;
}

/** The parts of the engine's `Member` that say whether it is listed. */
interface ListedMember {
  readonly view: QuorumView;
  readonly context: { readonly ensemble: Pick<EnsembleConfig, 'myId' | 'members'> };
}

function additionText(self: QuorumMember): string {
  const line = `${self.id}=${formatMember(self)}`;
  // A reconfiguration needs the client port, which a `zoo.cfg` may have in a key of its own.
  const word = shellWord(line.includes(';') ? line : `${line};<clientPort>`);
  return `If server ${self.id} is new, it waits to be added: run meerkat shell reconfig -add ${word} against the running members. Without reconfigEnabled, add its line to their zoo.cfg and restart them.`;
}

function needText({ view, self, phase, leaderId }: LeaderWait): string {
  if (leaderId === self.id) return `Server ${self.id} is elected, and waits for its followers.`;
  if (leaderId !== null) {
    const step = phase === 'discovery' ? 'an epoch' : 'the history';
    return `Server ${self.id} waits for ${step} of server ${leaderId}, which is elected.`;
  }
  const quorums = [view.current, view.lastSeen].flatMap((quorum) => {
    if (quorum === null) return [];
    const { voters, config } = quorum;
    const count = config.groups === null ? Math.floor(voters.length / 2) + 1 : 'a quorum';
    return `${count} of the voters ${[...voters].sort((a, b) => a - b).join(', ')}`;
  });
  return `Server ${self.id} needs ${[...new Set(quorums)].join(' and ')}.`;
}

function findingOf({ failure, vote }: VoterContact, { self }: LeaderWait): Finding {
  if (failure !== null) return failures.get(failure) ?? 'failed';
  if (vote === null) return 'silent';
  if (!lists(vote.configText, self.id)) return 'unlisted';
  if (vote.state === PeerState.looking) return 'looking';
  return vote.state === PeerState.leading ? 'leads' : 'follows';
}

/** A vote without a readable configuration says nothing against a member. */
function lists(configText: string | null, id: number): boolean {
  try {
    return !configText || parseQuorumConfig(configText).members.has(id);
  } catch (error) {
    if (error instanceof QuorumConfigError) return true;
    throw error;
  }
}

function voterText({ sid, failure, vote }: VoterContact, found: Finding, view: QuorumView): string {
  const what = {
    refused: 'refuses the connection',
    timedOut: 'does not answer in time',
    unresolved: 'has a name that does not resolve',
    failed: `cannot be connected to (${failure})`,
    closes: 'accepts the connection and closes it',
    noReturn: 'accepts the connection, but does not connect back',
    silent: 'is connected, but silent',
    dialling: 'has not answered yet',
    unlisted: 'does not list this member',
    looking: 'has no leader either',
    follows: `follows server ${vote?.leader}`,
    leads: 'leads',
  }[found];
  const age = failure === null && vote ? ` (heard ${Math.round(vote.ageMs / 1000)} s ago)` : '';
  return `server ${sid} at ${addressText(view, sid, 'electionPort')} ${what}${age}`;
}

function remediesOf(wait: LeaderWait): string[] {
  const { view, self, voters, leaderId, phase, filesText } = wait;
  if (seemsUnlisted(wait)) {
    return [additionText(self), 'If the others list it, their logs say why they refuse it.'];
  }
  const files = filesText === null ? [] : [`Files are in the way: ${filesText}.`];
  if (leaderId !== null && phase !== 'discovery') return files;
  const findings = voters.map((voter) => findingOf(voter, wait));
  const leader = leaderId ?? voters[findings.indexOf('leads')]?.sid;
  const found = Object.entries(remedies).flatMap(([finding, remedy]) => {
    const ids = voters.filter((_, index) => findings[index] === finding).map(({ sid }) => sid);
    return ids.length === 0 ? [] : remedy(`server ${ids.join(' and server ')}`);
  });
  if (leader !== undefined) {
    const address = addressText(view, leader, 'quorumPort');
    found.push(`Check the leader's quorum port, ${address}, and its log.`);
  }
  found.push(...files);
  return found.length > 0 ? found : ['Check the quorum ports, and the logs of the others.'];
}

function addressText(view: QuorumView, id: number, port: 'electionPort' | 'quorumPort'): string {
  const addresses = view.addressesOf(id);
  return addresses.map((address) => `${bracketed(address.host)}:${address[port]}`).join('|');
}

/** By `VoterContact.failure`. */
const failures: ReadonlyMap<string, Finding> = new Map([
  ['ECONNREFUSED', 'refused'],
  ['ETIMEDOUT', 'timedOut'],
  ['ENOTFOUND', 'unresolved'],
  ['EAI_AGAIN', 'unresolved'],
  ['ECONNRESET', 'closes'],
  ['EPIPE', 'closes'],
  ['closed by the peer', 'closes'],
  ['closed', 'closes'],
  ['noReturn', 'noReturn'],
  ['dialling', 'dialling'],
] as const);

const remedies: Partial<Record<Finding, (servers: string) => string>> = {
  refused: (servers) => `Start ${servers}, or open the election port there.`,
  timedOut: (servers) => `Check the machine of ${servers}, and the firewalls on the way.`,
  unresolved: (servers) => `Correct the host of ${servers} in the server.N lines, or in DNS.`,
  failed: (servers) => `Check the route to ${servers}, and the earlier lines of this member's log.`,
  closes: (servers) =>
    `Look for a refusal in the log of ${servers}; behind a proxy, check that the server runs.`,
  noReturn: (servers) =>
    `Check that ${servers} can reach this member's election port, and look for a refusal in the log there.`,
  silent: (servers) =>
    `Check that ${servers} is not frozen, and that no proxy or firewall drops packets.`,
};
