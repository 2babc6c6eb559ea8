/** Says which voters a member without a leader waits for, why, and what to do. */
import type { ClusterHealth } from '@meerkat/api';
import {
  bracketed,
  type EnsembleConfig,
  formatMember,
  foundingText,
  initialLineOf,
  type LeaderWait,
  PeerState,
  parseQuorumConfig,
  type QuorumConfig,
  QuorumConfigError,
  type QuorumMember,
  type QuorumView,
  type VoterContact,
} from '@meerkat/engine';
import { shellWord } from '@meerkat/protocol';
import { isLoopback } from '../base/loopback.ts';
import { memberName } from '../base/member-names.ts';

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

type Port = 'electionPort' | 'quorumPort';

type Wait = NonNullable<ClusterHealth['wait']>;

/** The addresses behind the `server.N` lines, as this machine sees them. */
export interface PeerAddresses {
  /** Those of its own ports for members. */
  readonly boundAddresses: readonly string[];
  addressOf(host: string): string | null;
}

const unknownAddresses: PeerAddresses = { boundAddresses: [], addressOf: () => null };

/**
 * Returns the wait of a member for its status; null if it is listed and serves.
 *
 * @param ticketProblem why it gets no Kerberos ticket, which makes all others seem to refuse it
 */
export function waitOf(
  member: (ListedMember & { readonly leaderWait: LeaderWait | null }) | null,
  ticketProblem: string | null = null,
  peers: PeerAddresses = unknownAddresses,
): Wait | null {
  const wait = member?.leaderWait;
  if (wait && ticketProblem !== null) {
    const remedy = 'Check that it reaches the KDC, its keytab, and the principals of the members.';
    const cause = `Server ${wait.self.id} gets no Kerberos ticket: ${ticketProblem}.`;
    const states = statesOf(wait.voters, wait, peers);
    return { text: [cause, remedy, needText(wait), ...states].join(' '), seemsUnlisted: false };
  }
  if (wait) {
    const text = leaderWaitText(wait, peers);
    if (loopbackText(wait, peers) !== null) return { text, seemsUnlisted: false };
    const founding = foundingOf(wait, peers);
    const isUnlisted = founding === null && seemsUnlisted(wait);
    return { text, seemsUnlisted: isUnlisted, ...(founding && { founding }) };
  }
  const text = unlistedText(member);
  return text === null ? null : { text, seemsUnlisted: true };
}

/** Explains a wait for a leader: the cause, the states of the voters, and one remedy. */
export function leaderWaitText(wait: LeaderWait, peers: PeerAddresses = unknownAddresses): string {
  const { self, view, voters, wasListed, filesText } = wait;
  if (wasListed && view.member(self.id) === null) return removedText(self);
  const states = [needText(wait), ...statesOf(voters, wait, peers)];
  const loopback = loopbackText(wait, peers);
  if (loopback !== null) return [loopback, ...states].join(' ');
  const founding = foundingOf(wait, peers);
  if (founding === null) {
    const hasFiles = filesText?.startsWith(foundingText) === false && !seemsUnlisted(wait);
    const files = hasFiles ? [`${filesText.replace(/^./, (first) => first.toUpperCase())}.`] : [];
    const isOwnCause = !hasFiles && !seemsUnlisted(wait);
    const cause = isOwnCause ? (wrongPortText(wait, states) ?? cutLinkText(wait, peers)) : null;
    return cause ?? [...files, ...states, ...remedyOf(wait, hasFiles)].join(' ');
  }
  const { awaited, obstacles } = founding;
  const names = awaited.join(', ').replace(/, (?!.*, )/, ' and ');
  const start = `Run meerkat set-up there, or start ${awaited.length > 1 ? 'them' : 'it'}.`;
  return `This new ensemble waits for ${names}. ${start} ${obstacles}`.trimEnd();
}

/**
 * Returns null unless a `server.N` line has another port than the one on which server N listens.
 * That is intended behind a proxy, so a member that follows the leader with the same port proves
 * the line right. Without such a member, nothing proves it wrong either.
 *
 * @param states the sentences about the voters, which follow a text without that proof
 */
function wrongPortText(wait: LeaderWait, states: readonly string[]): string | null {
  const { self, view, voters, leaderId, phase } = wait;
  if (leaderId !== null && phase !== 'discovery') return null;
  const own = view.current.config;
  const lists = new Map([[self.id, own]]);
  for (const { sid, vote } of voters) {
    const list = configIn(vote?.configText ?? null);
    if (list?.version === own.version) lists.set(sid, list);
  }
  const portsAt = (holder: number, id: number, port: Port): string | undefined =>
    lists
      .get(holder)
      ?.members.get(id)
      ?.addresses.map((address) => address[port])
      .join('|');
  const followers = voters.filter((voter) => findingOf(voter, wait) === 'follows');
  const isProven = followers.length > 0;
  const compare = (holder: number, id: number, port: Port): string[] => {
    const [listed, real] = [portsAt(holder, id, port), portsAt(id, id, port)];
    const working = followers.map(({ sid }) => portsAt(sid, id, port));
    const right = real ?? working.find((ports) => ports !== undefined);
    if (!listed || !right || listed === right || working.includes(listed)) return [];
    const name = port === 'quorumPort' ? 'quorum port' : 'election port';
    const truth = real ? `server ${id} listens on` : 'the members that serve have';
    const correct = isProven ? 'Correct' : 'Unless a proxy forwards that port, correct';
    return [
      `Server ${holder} has the ${name} ${listed} in its line server.${id}, but ${truth} ${right}. ${correct} that line on server ${holder}, and restart it.`,
    ];
  };
  const leader = leaderId ?? voters.find((voter) => findingOf(voter, wait) === 'leads')?.sid;
  const learners = leader === self.id ? voters.map(({ sid }) => sid) : [self.id];
  const unlinked = voters.filter(
    (voter) => isProven && ['refused', 'timedOut'].includes(findingOf(voter, wait)),
  );
  const [text = null] = [
    ...(leader === undefined ? [] : learners.flatMap((id) => compare(id, leader, 'quorumPort'))),
    ...unlinked.flatMap(({ sid }) => compare(self.id, sid, 'electionPort')),
  ];
  return text === null || isProven ? text : [text, ...states].join(' ');
}

/** Returns null unless a voter follows a leader from which this member gets no packets. */
function cutLinkText(wait: LeaderWait, peers: PeerAddresses): string | null {
  const { self, voters, leaderId } = wait;
  const follower = voters.find((voter) => findingOf(voter, wait) === 'follows');
  const leader = voters.find(({ sid }) => sid === follower?.vote?.leader);
  if (leaderId !== null || follower === undefined || leader === undefined) return null;
  if (!['timedOut', 'silent'].includes(findingOf(leader, wait))) return null;
  const [lost, witness] = [leader, follower].map((voter) => voterText(voter, wait, peers));
  return `Server ${self.id} is cut off from the leader: ${lost}, but ${witness}. Check the firewalls and the network between server ${self.id} and server ${leader.sid}.`;
}

/** Returns null unless the member listens only on loopback, beside voters on other machines. */
function loopbackText(wait: LeaderWait, peers: PeerAddresses): string | null {
  const { self, view, voters, hasJoined } = wait;
  const [bound] = peers.boundAddresses;
  if (bound === undefined || !peers.boundAddresses.every(isLoopback)) return null;
  const hosts = voters.flatMap(({ sid }) => view.addressesOf(sid));
  if (hosts.every(({ host }) => isLoopback(peers.addressOf(host) ?? bound))) return null;
  const host = self.addresses[0]?.host ?? bound;
  const cause = `Server ${self.id} listens for members on ${bound}, which other machines cannot reach`;
  if (host !== bound && host !== 'localhost')
    return `${cause}: ${host} resolves to it here. Give that name the machine's address in /etc/hosts, and restart the member.`;
  // A member that has served with such a line is behind a proxy on its machine.
  if (hasJoined) return null;
  return `${cause}. Write the machine's address into its line server.${self.id}, and restart the member.`;
}

/** Returns null unless a new ensemble waits. A voter that does not run yet is no obstacle. */
function foundingOf(wait: LeaderWait, peers: PeerAddresses): NonNullable<Wait['founding']> | null {
  const { view, voters, filesText } = wait;
  const having = (isMeant: (found: Finding) => boolean) =>
    voters.filter((voter) => isMeant(findingOf(voter, wait)));
  const absent = having((found) => found !== 'looking');
  if (!filesText?.startsWith(foundingText) || absent.length === 0) return null;
  const blocked = having((found) => !['looking', 'refused', 'dialling'].includes(found));
  const all = [...view.current.config.members.values()];
  return {
    awaited: absent.map(({ sid }) => memberName(sid, all)),
    obstacles: [...statesOf(blocked, wait, peers), ...contactRemedy(blocked, wait)].join(' '),
  };
}

/**
 * Returns the election address of each voter that a member cannot dial, by id. Returns none if it
 * has heard of a leader or seems unlisted, since it can then tell the cause itself.
 */
export function unreachedVoters(wait: LeaderWait | null | undefined): [number, string][] {
  if (!wait || seemsUnlisted(wait)) return [];
  const having = (...findings: Finding[]): VoterContact[] =>
    wait.voters.filter((voter) => findings.includes(findingOf(voter, wait)));
  if (wait.leaderId !== null || having('leads', 'follows').length > 0) return [];
  return having('refused', 'timedOut', 'unresolved').map(({ sid }) => [
    sid,
    addressText(wait.view, sid, 'electionPort'),
  ]);
}

/** Whether voters accept the connections of this member, but none answers. They tell no reason. */
export function isTurnedAway(wait: LeaderWait): boolean {
  const findings = wait.voters.map((voter) => findingOf(voter, wait));
  const isClosed = findings.includes('closes') || findings.includes('noReturn');
  return isClosed && wait.voters.every(({ vote }) => vote === null);
}

/** Whether the running voters do not seem to have this member in their configuration. */
export function seemsUnlisted(wait: LeaderWait): boolean {
  if (wait.view.member(wait.self.id) === null) return true;
  if (wait.voters.some((voter) => findingOf(voter, wait) === 'unlisted')) return true;
  return !wait.hasJoined && isTurnedAway(wait);
}

/**
 * Returns the advice for a server that has a line of its own, but is not in the configuration in
 * force; else null. It may follow and serve, but the others answer none of its inquiries.
 */
export function unlistedText(member: ListedMember | null): string | null {
  if (member === null) return null;
  const { myId } = member.context.ensemble;
  const self = initialLineOf(member.context.ensemble);
  if (self === null || member.view.member(myId) !== null) return null;
  if (member.context.membership.wasListed) return removedText(self);
  return `Server ${myId} is not in the configuration: it has no vote, and cannot see the state of the others. ${additionText(self)} If it was removed, stop it.`;
}

/** The parts of the engine's `Member` that say whether it is listed. */
interface ListedMember {
  readonly view: QuorumView;
  readonly context: {
    readonly ensemble: Pick<EnsembleConfig, 'myId' | 'members' | 'removedSelf'>;
    readonly membership: Pick<LeaderWait, 'wasListed'>;
  };
}

function removedText({ id }: QuorumMember): string {
  return `Server ${id} was a member of this ensemble, and is no longer listed: it was removed or replaced. Stop it, and disable its service.`;
}

function additionText(self: QuorumMember): string {
  const line = `${self.id}=${formatMember(self)}`;
  // A reconfiguration needs the client port, which a `zoo.cfg` may have in a key of its own.
  const word = shellWord(line.includes(';') ? line : `${line};<clientPort>`);
  const curator = line.includes(';')
    ? ''
    : ' First give their lines a client port too, or Curator uses only this server.';
  return `If server ${self.id} is new, it waits to be added: run meerkat shell reconfig -add ${word} against the running members.${curator} Without reconfigEnabled, add its line to their zoo.cfg and restart them.`;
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
  return configIn(configText)?.members.has(id) ?? true;
}

function configIn(text: string | null): QuorumConfig | null {
  try {
    return text ? parseQuorumConfig(text) : null;
  } catch (error) {
    if (error instanceof QuorumConfigError) return null;
    throw error;
  }
}

function statesOf(
  voters: readonly VoterContact[],
  wait: LeaderWait,
  peers: PeerAddresses,
): string[] {
  const states = voters.map((voter) => voterText(voter, wait, peers));
  return states.length === 0 ? [] : [`Of the others, ${states.join('; ')}.`];
}

function voterText(voter: VoterContact, wait: LeaderWait, peers: PeerAddresses): string {
  const { sid, failure, vote } = voter;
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
  }[findingOf(voter, wait)];
  const age = failure === null && vote ? ` (heard ${Math.round(vote.ageMs / 1000)} s ago)` : '';
  const resolved = (failure === null ? [] : wait.view.addressesOf(sid)).flatMap(({ host }) => {
    const address = peers.addressOf(host);
    return address === null || address === host ? [] : ` (${address})`;
  });
  return `server ${sid} at ${addressText(wait.view, sid, 'electionPort')}${resolved.join('')} ${what}${age}`;
}

/** @param hasFiles whether the files of voters are the cause. Its text has a remedy. */
function remedyOf(wait: LeaderWait, hasFiles: boolean): string[] {
  const { view, self, voters, leaderId, phase, hasJoined } = wait;
  if (seemsUnlisted(wait)) {
    if (!hasJoined || view.member(self.id) === null)
      return [additionText(self), 'If the others list it, their logs say why they refuse it.'];
    // Only others that serve without this member are evidence that it can be stopped.
    return voters.some(({ vote }) => vote !== null && vote.state !== PeerState.looking)
      ? [
          `They serve without server ${self.id}: if it was removed or replaced, stop it. Otherwise make the server.N lines the same on all members.`,
        ]
      : ['Make the server.N lines the same on all members.'];
  }
  if (leaderId !== null && phase !== 'discovery') return [];
  const leader = leaderId ?? voters.find((voter) => findingOf(voter, wait) === 'leads')?.sid;
  if (leader === self.id)
    return [`Check that they reach its quorum port, ${addressText(view, leader, 'quorumPort')}.`];
  if (leader !== undefined) {
    const address = addressText(view, leader, 'quorumPort');
    return [`Check the leader's quorum port, ${address}, and the logs of both members.`];
  }
  const found = contactRemedy(voters, wait, hasFiles ? Infinity : lackingVoters(wait));
  return found.length > 0 || hasFiles
    ? found
    : ['Check the quorum ports, and the logs of the others.'];
}

/** Returns how many more voters make a quorum; Infinity if it matters which ones they are. */
function lackingVoters(wait: LeaderWait): number {
  const { view, self, voters } = wait;
  const { voters: ids, config } = view.current;
  const hasOtherVoters = view.lastSeen !== null && view.lastSeen.voters.join() !== ids.join();
  if (config.groups !== null || hasOtherVoters) return Infinity;
  const looking = voters.filter((voter) => findingOf(voter, wait) === 'looking');
  const lacking = Math.floor(ids.length / 2) + 1 - looking.length - Number(ids.includes(self.id));
  return lacking > 0 ? lacking : Infinity;
}

/**
 * Returns the first of `remedies` that fits a voter.
 *
 * @param lacking the number of voters that have to start
 */
function contactRemedy(
  voters: readonly VoterContact[],
  wait: LeaderWait,
  lacking = Infinity,
): string[] {
  const own = addressText(wait.view, wait.self.id, 'electionPort') || 'this member';
  const fitting = Object.entries(remedies).flatMap(([finding, remedy]) => {
    const ids = voters.filter((voter) => findingOf(voter, wait) === finding).map(({ sid }) => sid);
    if (ids.length === 0) return [];
    if (finding !== 'refused' || lacking >= ids.length)
      return remedy(`server ${ids.join(' and server ')}`, own);
    const some = `${lacking} of the servers ${ids.join(', ')}`;
    return remedy(lacking === 1 ? `server ${ids.join(' or server ')}` : some, own);
  });
  return fitting.slice(0, 1);
}

function addressText(view: QuorumView, id: number, port: Port): string {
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

/** The most definite findings come first. `own` is this member's election port. */
const remedies: Partial<Record<Finding, (servers: string, own: string) => string>> = {
  refused: (servers) => `Start ${servers}, or open the election port there.`,
  unresolved: (servers) => `Correct the host of ${servers} in the server.N lines, or in DNS.`,
  closes: (servers) =>
    `Look for a refusal in the log of ${servers}; behind a proxy, check that the server runs.`,
  failed: (servers) => `Check the route to ${servers}, and the earlier lines of this member's log.`,
  timedOut: (servers) => `Check the machine of ${servers}, and the firewalls on the way.`,
  silent: (servers) =>
    `Look for a frozen process on ${servers}, and for a proxy or firewall that drops packets.`,
  noReturn: (servers, own) =>
    `Check that ${servers} can reach ${own}, and look there for a frozen process or a logged refusal.`,
};
