/** Checks the state that a recovery rebuilds beside the tree, by the behaviour of the server. */
import { noNode } from '@meerkat/engine';
import { formatZxid, replayedWatchesZxid } from '@meerkat/protocol';
import { demand, ScriptedClient } from '@meerkat/world';
import type { ModelHistory, ModelVersion } from '../checkers/model-history.ts';
import { deleteUnused, type ModelCaller, may } from '../model/model-tree.ts';
import { ModelWatches } from '../model/model-watches.ts';
import { setWatches } from '../model/operations.ts';
import type { RecoveredCopy } from './recovered-copy.ts';

/**
 * Returns to the copy as a client with a recursive watch, from every zxid since before the walk of
 * its snapshot. The copy may say that it cannot tell the missed events. If it tells them, they must
 * be complete.
 *
 * @param lastZxid the last transaction that the copy has recovered
 * @throws Violation
 */
export function checkMissedEvents(
  copy: RecoveredCopy,
  history: ModelHistory,
  lastZxid: number,
): void {
  const client = ScriptedClient.open(copy);
  const early = client.call(...setWatches(copy.snapshotZxid, { recursive: ['/'] }));
  const isSkipped = early.zxid !== replayedWatchesZxid;
  demand(isSkipped, 'a replay has nothing from before its session', () => copy.name);
  client.takeEvents();
  // The client stands for one whose session is as old as the history.
  for (const session of copy.replica.state.sessions.all()) session.startZxid = 0;
  checkReplays(copy, client, anonymous, history, lastZxid);
  // Closed ACLs rule out many of those replays, but none of a superuser.
  for (const connection of copy.replica.intake.connections.all()) {
    connection.authIds = [...connection.authIds, { scheme: 'super', id: '' }];
    connection.replayUnits = 0;
  }
  checkReplays(copy, client, { ...anonymous, isSuperuser: true }, history, lastZxid);
  client.disconnect();
}

function checkReplays(
  copy: RecoveredCopy,
  client: ScriptedClient,
  caller: ModelCaller,
  history: ModelHistory,
  lastZxid: number,
): void {
  const { tree } = history.at(history.indexAt(lastZxid));
  const first = Math.max(0, history.indexAt(copy.snapshotZxid) - 1);
  let missed: string[] = [];
  for (let index = history.indexAt(lastZxid); index >= first; index--) {
    const version = history.at(index);
    const { zxid } = client.call(...setWatches(version.zxid, { recursive: ['/'] }));
    // The copy goes on to make transactions of its own.
    const events = client.takeEvents().filter((event) => event.zxid <= lastZxid);
    const told = events.map((event) => `${event.type} ${event.path} ${formatZxid(event.zxid)}`);
    const due = zxid === replayedWatchesZxid ? missed : [];
    // The order within a transaction is checked on the members.
    const isRight = told.toSorted().join() === due.toSorted().join();
    demand(isRight, 'a recovered server replays all missed events, or none', () => {
      return `${copy.name} tells [${told.join()}] after ${formatZxid(version.zxid)}, not [${due.join()}]`;
    });
    for (const { path } of events) {
      const acl = tree.get(path)?.acl;
      const isReadable = acl === undefined || may(acl, 1, caller);
      demand(
        isReadable,
        'a replay shows no znode that is closed by now',
        () => `${copy.name}: ${path}`,
      );
    }
    missed = [...eventsOf(version, caller), ...missed];
  }
}

const anonymous = { session: '', digestId: '' };

function eventsOf({ changes, zxid }: ModelVersion, caller: ModelCaller): string[] {
  const watches = new ModelWatches();
  watches.add('recursive', '/');
  const events = changes.flatMap((change) => watches.fire(change, caller));
  return events.map((event) => `${event} ${formatZxid(zxid)}`);
}

/**
 * Leaves the copy without clients. It must find all ephemeral and unused znodes.
 *
 * @throws Violation when one of them stays
 */
export function checkCleanup(copy: RecoveredCopy, history: ModelHistory, lastZxid: number): void {
  const { tree, sessions } = history.at(history.indexAt(lastZxid));
  const { config, state } = copy.replica;
  const { checkIntervalMs, maxNeverUsedIntervalMs } = config.container;
  const wallMs = copy.clock.wallMs();
  // Another member may have granted a timeout above the maximum of this one.
  const timeoutsMs = [...sessions].map((session) => history.timeoutOf(session));
  const waitMs = Math.max(config.maxSessionTimeoutMs, ...timeoutsMs) + 2 * config.tickTimeMs;
  copy.advance(waitMs);
  for (const [path, { owner, isContainer, ttlMs }] of tree) {
    const mayBeUnused = (isContainer || ttlMs > 0) && 2 * checkIntervalMs < waitMs;
    const isUnused =
      mayBeUnused && deleteUnused(tree, path, lastZxid, wallMs, maxNeverUsedIntervalMs) !== null;
    if (owner === '' && !isUnused) continue;
    demand(state.tree.znodes.findString(path) === noNode, 'a recovered server cleans up', () => {
      return `${copy.name} still has ${path} after ${waitMs} ms without clients`;
    });
  }
}
