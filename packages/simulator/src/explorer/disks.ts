/** Copies the disks of members, and makes the files that an operator can put on them. */
import { crc32 } from '@meerkat/engine';
import { assert, ErrorCode, OpCode, openAclUnsafe, utf8 } from '@meerkat/protocol';
import { textOf } from '@meerkat/world';
import { ScriptedCluster } from '../cluster/scripted-cluster.ts';
import { type DataFiles, filesOf } from '../ensemble/data-files.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { create, getChildren, type Operation, readStrings, setAcl } from '../model/operations.ts';
import type { Setup } from './scenario.ts';

/** The epoch of the other ensemble, which wins against those that few steps reach. */
export const foreignEpoch = 20;

/** Returns all durable files of a member, by their path in `dataDir`. */
export function wholeDiskOf({ disk, config }: EnsembleMember): DataFiles {
  const files = [...disk.durableFiles(config.dataDir)];
  return new Map(files.map(([name, bytes]) => [name, bytes.slice()]));
}

/** Gives a member that has never run the result of `wholeDiskOf`. */
export function loadWholeDisk(member: EnsembleMember, files: DataFiles): void {
  member.wipe();
  for (const [name, bytes] of files) member.disk.place(`${member.config.dataDir}/${name}`, bytes);
}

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

/** Runs a member that is down as a standalone server, for one session. */
export function runAlone(
  cluster: ScriptedCluster,
  member: EnsembleMember,
  ...operations: readonly Operation[]
): void {
  const { config } = member;
  member.config = { ...config, ensemble: null };
  try {
    if (member.start()) visit(cluster, member, ...operations);
    member.crash('kill');
  } finally {
    member.config = config;
  }
}

/** Returns the data of `meerkat init`: a few transactions of a standalone server. */
export function firstFiles({ origin }: Setup): DataFiles {
  return once(origin, () => {
    const cluster = new ScriptedCluster();
    runAlone(cluster, cluster.member(1), setAcl('/', openAclUnsafe));
    const files = new Map(filesOf(cluster.member(1)));
    files.delete('historyId');
    if (origin === 'init-0.3.0') files.set('historyId', firstRecordOfLastRelease());
    return files;
  });
}

/** Returns the files of the member with this id in another ensemble of the same size. */
export function foreignFiles({ voters, observers }: Setup, id: number): DataFiles {
  return once(`${voters}+${observers} ${id}`, () => {
    const cluster = new ScriptedCluster({
      voters: Math.max(voters, id - observers),
      observers,
      seed: 0,
    });
    for (const { disk, snapshotDirectory } of cluster.members) {
      disk.place(`${snapshotDirectory}/acceptedEpoch`, utf8(`${foreignEpoch - 1}`));
    }
    cluster.start().advance(100);
    visit(cluster, cluster.leader, create('/foreign'));
    cluster.advance(100);
    return filesOf(cluster.member(id));
  });
}

/** Leaves the lines of `historyId` that 0.3.0 writes. */
export function rewriteAsLastRelease({ disk, snapshotDirectory }: EnsembleMember): void {
  const path = `${snapshotDirectory}/historyId`;
  const [line, checksum] = textOf(disk.contentOf(path)).split('\n');
  disk.place(path, utf8(`${line}\n${checksum}\n`));
}

function firstRecordOfLastRelease(): Uint8Array {
  const line =
    `{"version":1,"id":"${'1'.repeat(32)}","isFinal":true,"formerId":null,"joined":[],` +
    '"keepers":[],"epoch":0,"address":"","durableZxids":[],"fuzzyZxid":-1,"acceptedZxid":-1}';
  return utf8(`${line}\n${(crc32(utf8(line)) >>> 0).toString(16)}\n`);
}

const made = new Map<string, DataFiles>();

function once(name: string, make: () => DataFiles): DataFiles {
  const files = made.get(name) ?? make();
  made.set(name, files);
  return files;
}
