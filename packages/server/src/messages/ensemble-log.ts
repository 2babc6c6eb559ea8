import {
  type EnsembleEvents,
  foundingText,
  type HoldReport,
  type MemberRole,
  type RoleDetail,
} from '@meerkat/engine';
import { formatZxid } from '@meerkat/protocol';
import { serverLimits } from '../base/limits.ts';
import type { Log } from '../logging/log.ts';
import { withDiskAdvice } from './disk-advice.ts';
import { reasonText } from './reason-texts.ts';
import { leaderWaitText, type PeerAddresses } from './wait-text.ts';

/** Receives the events that need more than a log line. */
export interface EnsembleListener {
  readonly peers?: PeerAddresses;
  onRole(role: MemberRole, detail: RoleDetail): void;
  onEnsembleFailed(exitCode: number): void;
  onMembersChanged(text: string, version: number): void;
  selectMembers?: EnsembleEvents['selectMembers'];
}

/** Logs the events of an ensemble's member and passes them on to `listener`. */
export function logEnsemble(log: Log, myId: number, listener: EnsembleListener): EnsembleEvents {
  // A peer chooses its id. It must not get a line, and memory, for each one that it tries.
  const peers = new Set<number | null>();
  const keyOf = (kind: string, peer: number | null): string => {
    if (peers.size < serverLimits.warnedPeersMax) peers.add(peer);
    return `${kind} ${peers.has(peer) ? (peer ?? '') : 'others'}`;
  };
  return {
    onRole(role, detail) {
      logRole(log, myId, role, detail);
      listener.onRole(role, detail);
    },
    onFirstElection: () => log.info(`server ${myId} is looking for a leader`),
    onWaiting(wait) {
      const seconds = Math.round(wait.waitedMs / 1000);
      const level = wait.phase === 'synchronization' ? 'info' : 'warn';
      const text = leaderWaitText(wait, listener.peers);
      log[level](`server ${myId} has had no leader for ${seconds} s. ${text}`);
    },
    onEnsembleNotice(kind, peer, text) {
      // `onWaiting` names the voters.
      const level = text.startsWith(foundingText) ? 'debug' : routineLevels.get(kind);
      if (level !== undefined) log[level](text);
      else if (singleLevels.has(kind)) log[singleLevels.get(kind) ?? 'warn'](text, { kind, peer });
      else log.warnRateLimited(keyOf(kind, peer), withAdvice(kind, text), { kind, peer });
    },
    onListenFailed(failure) {
      const { code, purpose, host, port, cause } = failure;
      const kind = `${code} ${purpose} ${host}:${port}`;
      log.warnRateLimited(kind, reasonText(failure), { kind: code, cause });
    },
    onEnsembleFailed(exitCode, failure) {
      const { code: reason } = failure;
      log.fatal(`the server stops: ${reasonText(failure)}`, { exitCode, reason });
      listener.onEnsembleFailed(exitCode);
    },
    onHoldEnded: (report) => logHold(log, myId, report),
    selectMembers: (text, version, done) =>
      listener.selectMembers ? listener.selectMembers(text, version, done) : done(null),
    onMembersChanged(text, version) {
      const members = text.split('\n').filter((line) => line.startsWith('server.'));
      log.info('the members of the ensemble have changed', {
        version: formatZxid(version),
        members,
      });
      listener.onMembersChanged(text, version);
    },
  };
}

/** Levels of the notices about normal operation. */
const routineLevels: ReadonlyMap<string, 'info' | 'debug'> = new Map([
  ['listening', 'info'],
  ['listening for learners', 'info'],
  ['syncing', 'info'],
  ['synced', 'info'],
  ['new leader', 'debug'],
  ['stream ended', 'debug'],
] as const);

/** Levels of the notices that the engine gives once for each cause, so that none may be dropped. */
const singleLevels: ReadonlyMap<string, 'warn' | 'error'> = new Map([
  ['foreign history', 'error'],
  ['different tree', 'error'],
  ['waiting', 'error'],
  ['loss accepted', 'warn'],
  ['wrong digests', 'warn'],
  ['files cut', 'warn'],
  ['files replaced', 'warn'],
  ['files removed', 'warn'],
  ['files lost', 'warn'],
] as const);

function logRole(log: Log, myId: number, role: MemberRole, detail: RoleDetail): void {
  const { leader, epoch, electionMs, syncMs, sync, reason } = detail;
  if (role === 'looking') {
    const text = `server ${myId} is looking for a leader`;
    if (reason === null) log.info(text);
    else log.warn(`${text}: ${reasonText(reason)}`, { epoch, reason: reason.code });
    return;
  }
  const times = { epoch, electionMs: Math.round(electionMs), syncMs: Math.round(syncMs) };
  if (role === 'leading') {
    log.info(`server ${myId} leads and serves clients`, times);
  } else {
    const verb = role === 'observing' ? 'observes' : 'follows';
    log.info(`server ${myId} ${verb} server ${leader ?? '?'} and serves clients`, {
      ...times,
      sync,
    });
  }
}

/** Clients that leave or connect during an election are no reason for a warning. */
function logHold(log: Log, myId: number, { kept, closed, durationMs }: HoldReport): void {
  const total = Object.values(closed).reduce((sum, count) => sum + count, 0);
  const isRoutine = total === (closed.session ?? 0) + (closed.connecting ?? 0);
  const text = `server ${myId} has kept ${kept} of ${kept + total} connections through the election`;
  log[isRoutine ? 'info' : 'warn'](text, {
    ...(total > 0 && { closed }),
    durationMs: Math.round(durationMs),
  });
}

/** Adds what to do to a notice that an operator has to act on. */
function withAdvice(kind: string, text: string): string {
  if (kind === 'history not trusted') {
    return `the data of this server is damaged: it asks the leader for a snapshot and has no vote until it has one. ${text}`;
  }
  if (kind === 'unknown server') {
    return `${text}; make the server.N lines the same on all servers`;
  }
  return withDiskAdvice(text);
}
