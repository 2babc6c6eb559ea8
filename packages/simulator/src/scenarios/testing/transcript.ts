import type { Lineage } from '@meerkat/engine';
import { PacketType, readHistoryRecord, zxidIn } from '@meerkat/engine';
import { type Departure, type DiskOperation, textOf } from '@meerkat/world';
import type { ScriptedCluster } from '../../ensemble/scripted-cluster.ts';
import { type EnsembleMember, observerMasterPort } from '../../members/ensemble-member.ts';
import { memberStream, type StreamDecoder } from '../../members/member-stream.ts';
import {
  describePacket,
  describeVote,
  type Message,
  type Topic,
  zxidText,
} from './packet-texts.ts';

/** Writes a line for each message, durable write and change of role in a cluster. */
export class Transcript {
  readonly #cluster: ScriptedCluster;
  readonly #streams = new WeakMap<object, StreamDecoder>();
  /** The messages of the write that is being decoded. */
  readonly #messages: Message[] = [];
  readonly #originMs: number;
  /** The history ids, in the order of their first appearance. */
  readonly #histories: string[] = [];
  /** The last vote in each direction, and the last `historyId` of each member. */
  readonly #latest = new Map<string, string>();
  readonly #lines: Line[] = [];
  #shown: readonly Topic[] = ['votes', 'packets', 'disks'];

  constructor(cluster: ScriptedCluster) {
    this.#cluster = cluster;
    this.#originMs = cluster.clock.monotonicMs();
    cluster.fabric.onSent = (departure, bytes) => this.#onSent(departure, bytes);
    for (const member of cluster.members) {
      member.onDiskOperation = (operation) => {
        const text = this.#describeWrite(member, operation);
        if (text !== null && this.#shown.includes('disks')) this.add(member.id, text);
      };
    }
  }

  /** Chooses the lines from now on. Roles and clients are always shown. */
  show(topics: readonly Topic[]): void {
    this.#shown = topics;
    this.#latest.clear();
  }

  /** Adds a line. A message that goes to several members at once gets only one. */
  add(from: number | string, text: string, to?: number): void {
    this.#addRoles();
    const timeMs = this.#nowMs;
    const last = this.#lines.at(-1);
    const isSame = last?.timeMs === timeMs && last.from === from && last.text === text;
    if (!isSame) this.#lines.push({ timeMs, from, to: to === undefined ? [] : [to], text });
    else if (to !== undefined) last.to.push(to);
  }

  /** Returns the lines since the last call. Call it at least once in each millisecond. */
  take(): string[] {
    this.#addRoles();
    return this.#lines.splice(0).map(({ timeMs, from, to, text }) => {
      const ends = to.length === 0 ? `${from}` : `${from} -> ${to.sort((a, b) => a - b).join()}`;
      return `${(timeMs / 1000).toFixed(3).padStart(7)}  ${ends.padEnd(8)}  ${text}`;
    });
  }

  get #nowMs(): number {
    return this.#cluster.clock.monotonicMs() - this.#originMs;
  }

  #addRoles(): void {
    for (const notice of this.#cluster.takeNotices()) {
      const [, id, role, reason] = roleNotice.exec(notice) ?? [];
      if (role === undefined) continue;
      const text = role === 'looking' ? `== looking (${reason})` : `== ${role}`;
      this.#lines.push({ timeMs: this.#nowMs, from: Number(id), to: [], text });
    }
  }

  #onSent(departure: Departure, bytes: Uint8Array): void {
    const { from, to } = departure;
    const isBlocked = !this.#cluster.fabric.reaches(from, to);
    for (const { topic, text, claim } of this.#decode(departure, bytes)) {
      if (!this.#shown.includes(topic)) continue;
      const hasClaim = claim !== undefined && this.#shown.includes('claims');
      const full = hasClaim ? `${text} [${this.#describeClaim(claim)}]` : text;
      const { lives } = this.#cluster.member(idOn(to));
      if (topic === 'votes' && this.#isRepeated(`${from} ${to} ${lives}`, full)) continue;
      this.add(idOn(from), isBlocked ? `${full} (blocked)` : full, idOn(to));
    }
  }

  /** Returns the messages that these bytes complete; none for the streams of clients. */
  #decode({ stream, port, isFromDialler }: Departure, bytes: Uint8Array): Message[] {
    if (port < observerMasterPort) return [];
    const messages = this.#messages;
    const decode =
      this.#streams.get(stream) ??
      memberStream(port, {
        onVote: (vote) => messages.push(describeVote(vote)),
        onPacket: (packet) => {
          messages.push(describePacket(packet));
          if (packet.type !== PacketType.snap) return;
          messages.push({ topic: 'packets', text: '(all sessions and znodes)' });
        },
      });
    this.#streams.set(stream, decode);
    decode(bytes, isFromDialler);
    return messages.splice(0);
  }

  #isRepeated(key: string, text: string): boolean {
    const isRepeated = this.#latest.get(key) === text;
    this.#latest.set(key, text);
    return isRepeated;
  }

  /** Returns null unless the operation changes what survives a power failure. */
  #describeWrite(member: EnsembleMember, operation: DiskOperation): string | null {
    const { kind, path, target, bytes = new Uint8Array(0) } = operation;
    const short = (name: unknown): string =>
      String(name)
        .replace(`${member.snapshotDirectory}/`, '')
        .replace(/^\/data-\d+\//, '');
    const file = short(path);
    if (kind === 'replace' && file.includes('.cut-')) return `disk: ${file} written`;
    if (kind === 'replace') {
      const content = textOf(bytes);
      if (file.endsWith('Epoch')) return `disk: ${file} = ${content}`;
      if (file !== 'historyId' || !this.#shown.includes('claims')) return null;
      const record = readHistoryRecord({ readSmallFile: () => bytes }, '');
      const text = `disk: ${file} = ${this.#describeClaim(JSON.stringify(record))}`;
      return this.#isRepeated(member.host, text) ? null : text;
    }
    if (kind === 'sync' && file.startsWith('log.')) {
      return `disk: log synced up to ${zxidText(lastZxidIn(member.disk.contentOf(path)))}`;
    }
    if (kind === 'truncate') return `disk: ${file} truncated`;
    if (kind !== 'rename') return null;
    const isNew = file.includes('unfinished-');
    return isNew ? `disk: ${short(target)} written` : `disk: ${file} moved to ${short(target)}`;
  }

  /** The short form of a claim, or of the file `historyId`. Ids are named H1, H2 and so on. */
  #describeClaim(json: string): string {
    const claim = JSON.parse(json) as Claim;
    const { files, id, isFinal, joined, memory, marks, acceptsLoss } = claim;
    if (id === null) return files === 'empty' ? 'empty' : 'no id';
    if (!this.#histories.includes(id)) this.#histories.push(id);
    const parts = [`H${this.#histories.indexOf(id) + 1}${isFinal ? '' : ' not final'}`];
    for (const [epoch] of marks.slice(1)) parts.push(`forked in ${epoch}`);
    if (joined.length > 0)
      parts.push(`joined ${joined.map((sid) => `${sid}@${memory[sid]}`).join()}`);
    if (acceptsLoss === true) parts.push('accepts loss');
    return parts.join(', ');
  }
}

interface Line {
  readonly timeMs: number;
  readonly from: number | string;
  readonly to: number[];
  readonly text: string;
}

interface Claim extends Pick<Lineage, 'marks' | 'memory'> {
  readonly files?: string;
  readonly id: string | null;
  readonly isFinal: boolean;
  readonly joined: readonly number[];
  readonly acceptsLoss?: boolean;
}

function idOn(host: string): number {
  return Number(host.replace('host', ''));
}

/** A log is a header, then records: a checksum, a length, the transaction and an end byte. */
function lastZxidIn(log: Uint8Array): number {
  const view = new DataView(log.buffer, log.byteOffset, log.length);
  let zxid = -1;
  for (let at = 16; at + 12 < log.length && view.getInt32(at + 8) > 0;) {
    zxid = zxidIn(log, at + 12);
    at += 12 + view.getInt32(at + 8) + 1;
  }
  return zxid;
}

/** The reason is the code that `describeReason` begins with. */
const roleNotice = /^(\d+): (looking|leading|following|observing)(?:$| (\w+))/;
