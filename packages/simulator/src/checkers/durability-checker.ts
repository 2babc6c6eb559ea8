import { fileHeaderBytes, recordHeadBytes } from '@meerkat/engine';
import { formatZxid } from '@meerkat/protocol';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import type { SimulatedDisk } from '../world/simulated-disk.ts';
import { demand } from '../world/violation.ts';
import type { Configurations } from './configurations.ts';

/**
 * Checks that every committed transaction is on the disks of a quorum, also after power failures.
 * Reads the logs on the simulated disks with code of its own.
 */
export class DurabilityChecker {
  readonly #members: readonly EnsembleMember[];
  readonly #configurations: Configurations;
  readonly #seen = new Map<EnsembleMember, DurableEnd>();

  constructor(members: readonly EnsembleMember[], configurations: Configurations) {
    this.#members = members;
    this.#configurations = configurations;
  }

  /** @throws Violation when a transaction that is committed now would not outlive a power cut */
  onCommitted(zxid: number): void {
    for (const voters of this.#configurations.neededFor(zxid)) {
      const members = this.#members.filter(({ id }) => voters.has(id));
      const having = members.filter((member) => this.#hadIt(member, zxid)).map(({ id }) => id);
      // Most members have it in the log that was read last. Continuing there is cheaper than
      // finding another log.
      for (const has of [this.#hasInSameLog, this.#hasAnywhere]) {
        for (const member of members) {
          if (voters.isQuorum(having)) break;
          if (!having.includes(member.id) && has(member, zxid)) having.push(member.id);
        }
      }
      demand(voters.isQuorum(having), 'committed transactions are durable on a quorum', () => {
        return `${formatZxid(zxid)} is on the disks of [${having.join()}], the voters are [${[...voters.ids].join()}]`;
      });
    }
  }

  /**
   * Whether the member had the transaction on its disk earlier. After the loss of a disk, an
   * earlier acknowledgement counts.
   */
  #hadIt(member: EnsembleMember, zxid: number): boolean {
    const end = this.#seen.get(member);
    return member.isDamaged || (end?.disk === member.disk && end.zxid >= zxid);
  }

  /** Continues reading the log that was read last. */
  readonly #hasInSameLog = (member: EnsembleMember, zxid: number): boolean => {
    const { disk, logDirectory } = member;
    const before = this.#seen.get(member);
    if (before?.disk !== disk) return false;
    const log = disk.durableContent(`${logDirectory}/${before.log}`);
    if (log === undefined) return false;
    const end = readOn(before, log);
    this.#seen.set(member, end);
    return end.zxid >= zxid;
  };

  /** Reads the newest log on the disk. */
  readonly #hasAnywhere = (member: EnsembleMember, zxid: number): boolean => {
    const end = durableEnd(member, this.#seen.get(member));
    this.#seen.set(member, end);
    return end.zxid >= zxid;
  };
}

/** Where the durable part of a member's history ends. */
interface DurableEnd {
  readonly disk: SimulatedDisk;
  readonly zxid: number;
  /** The log that was read last, and how far. */
  readonly log: string;
  readonly offset: number;
  readonly logZxid: number;
}

function durableEnd(
  { disk, snapshotDirectory, logDirectory }: EnsembleMember,
  before: DurableEnd | undefined,
): DurableEnd {
  let newest = '';
  let newestNamed = 0;
  let content = new Uint8Array(0);
  let zxid = 0;
  const directories = new Set([snapshotDirectory, logDirectory]);
  for (const [name, bytes] of [...directories].flatMap((each) => [...disk.durableFiles(each)])) {
    const dot = name.indexOf('.');
    const named = Number.parseInt(name.slice(dot + 1), 16);
    if (name.startsWith('snapshot.') && bytes.length > 0) zxid = Math.max(zxid, named);
    if (!name.startsWith('log.') || bytes.length === 0) continue;
    if (newest !== '' && named < newestNamed) continue;
    newestNamed = named;
    newest = name;
    content = bytes as Uint8Array<ArrayBuffer>;
  }
  const isSame = before?.disk === disk && before.log === newest && before.offset <= content.length;
  const offset = isSame ? before.offset : fileHeaderBytes;
  const logZxid = isSame ? before.logZxid : 0;
  const known = { disk, zxid: Math.max(zxid, logZxid), log: newest, offset, logZxid };
  return readOn(known, content);
}

/** Reads the records appended to the same log since the last call. */
function readOn(before: DurableEnd, content: Uint8Array): DurableEnd {
  let { offset, logZxid } = before;
  const view = new DataView(content.buffer, content.byteOffset, content.byteLength);
  while (offset + recordHeadBytes + zxidInBody + 8 <= content.length) {
    const length = view.getInt32(offset + 8);
    const next = offset + recordHeadBytes + length + 1;
    if (length <= 0 || next > content.length || content[next - 1] !== recordEnd) break;
    const at = offset + recordHeadBytes + zxidInBody;
    logZxid = view.getInt32(at) * 2 ** 32 + view.getUint32(at + 4);
    offset = next;
  }
  return {
    disk: before.disk,
    log: before.log,
    zxid: Math.max(before.zxid, logZxid),
    offset,
    logZxid,
  };
}

/** The offset of the zxid in a record's body, and the byte that ends the body. */
const zxidInBody = 12;
const recordEnd = 0x42;
