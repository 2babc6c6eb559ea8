/** Makes the files that a member has after another program or a standalone server has run. */
import { chainFile, crc32, lossMarkerPath, memberFilesError } from '@meerkat/engine';
import { assert, ErrorCode, OpCode, openAclUnsafe, utf8 } from '@meerkat/protocol';
import { ManualClock, textOf } from '@meerkat/world';
import { EnsembleMember, type EnsembleMemberEvents } from '../members/ensemble-member.ts';
import { plainGzip } from '../members/plain-gzip.ts';
import { getChildren, type Operation, readStrings, setAcl } from '../model/operations.ts';
import { type DataFiles, filesOf, replaceFiles } from './data-files.ts';
import { ScriptedCluster } from './scripted-cluster.ts';
import { acceptShownLoss } from './shown-loss.ts';

/** Sends requests in a session of their own. Returns the znodes that steps have written. */
export function visit(
  cluster: ScriptedCluster,
  member: EnsembleMember,
  ...operations: readonly Operation[]
): string[] {
  const client = cluster.open(member);
  for (const operation of operations) {
    const { err } = client.call(...operation);
    assert(err === ErrorCode.ok, 'a member that serves takes a write', err);
  }
  const names = readStrings(client.call(...getChildren('/')).body);
  client.call(OpCode.closeSession);
  return names.filter((name) => name !== 'zookeeper');
}

/** Starts a member as a standalone server, after the `accept-loss` that its files may need. */
export function startAlone(member: EnsembleMember): boolean {
  member.config = { ...member.config, ensemble: null };
  const { disk, config } = member;
  if (memberFilesError(disk, config) !== null)
    acceptShownLoss({ clock: new ManualClock(), members: [member] }, member);
  return member.start();
}

/** Runs a member that is down as a standalone server, for one session. */
export function runAlone(
  cluster: ScriptedCluster,
  member: EnsembleMember,
  ...operations: readonly Operation[]
): void {
  const { config } = member;
  const marker = lossMarkerPath(config.dataDir, 'accept');
  const wasAccepted = member.disk.sizeBytes(marker) >= 0;
  try {
    if (startAlone(member)) visit(cluster, member, ...operations);
    member.crash('kill');
  } finally {
    // After a crash, the operator withdraws the decision, which the member would take as its own.
    if (!wasAccepted && member.disk.sizeBytes(marker) >= 0) member.disk.remove(marker);
    member.config = config;
  }
}

/** Returns the data of `meerkat init`: a few transactions of a standalone server. */
export function makeFirstFiles(isOfRelease030: boolean): DataFiles {
  const cluster = new ScriptedCluster({ skipped });
  runAlone(cluster, cluster.member(1), setAcl('/', openAclUnsafe));
  const files = new Map(filesOf(cluster.member(1)));
  files.delete('historyId');
  files.delete(chainFile);
  if (isOfRelease030) files.set('historyId', firstRecordOfRelease030());
  return files;
}

/** Returns the files that a member would have after these requests to it as a standalone server. */
export function filesAfterRunAlone(
  member: EnsembleMember,
  ...operations: readonly Operation[]
): DataFiles {
  const cluster = new ScriptedCluster({ skipped });
  const { clock, fabric } = cluster;
  const config = { ...member.config, ensemble: null, skipAcl: true };
  const options = { clock, fabric, seed: member.lives, disk: { gzip: plainGzip } };
  const copy = new EnsembleMember(member.id, config, options, ignoredEvents);
  replaceFiles(copy, filesOf(member));
  runAlone(cluster, copy, ...operations);
  return filesOf(copy);
}

/** Leaves the lines of `historyId` that 0.3.0 writes. */
export function rewriteAsRelease030(member: EnsembleMember): void {
  const { disk, snapshotDirectory, logDirectory } = member;
  for (const directory of new Set([snapshotDirectory, logDirectory])) {
    const path = `${directory}/historyId`;
    if (disk.sizeBytes(path) < 0) continue;
    const [line, checksum] = textOf(disk.contentOf(path)).split('\n');
    disk.place(path, utf8(`${line}\n${checksum}\n`));
  }
}

function firstRecordOfRelease030(): Uint8Array {
  const line =
    `{"version":1,"id":"${'1'.repeat(32)}","isFinal":true,"formerId":null,"joined":[],` +
    '"keepers":[],"epoch":0,"address":"","durableZxids":[],"fuzzyZxid":-1,"acceptedZxid":-1}';
  return utf8(`${line}\n${(crc32(utf8(line)) >>> 0).toString(16)}\n`);
}

const skipped = { durability: 'A standalone server commits without a quorum.' };

const ignoredEvents: EnsembleMemberEvents = {
  onApplied: () => {},
  onRole: () => {},
  onSessionExpired: () => {},
  onNotice: () => {},
  onEnded: () => {},
};
