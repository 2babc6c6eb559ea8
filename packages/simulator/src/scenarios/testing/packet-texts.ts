/** Describes the messages between members in one line each. */
import {
  dataReader,
  moveXid,
  type Notification,
  PacketType,
  type ReceivedPacket,
} from '@meerkat/engine';
import { decodeUtf8, JuteReader, OpCode, readTxnHeader } from '@meerkat/protocol';

/** The kinds of lines that a scenario can show or hide. */
export const topics = ['votes', 'packets', 'disks', 'claims', 'pings', 'leases'] as const;
export type Topic = (typeof topics)[number];

export interface Message {
  readonly topic: Topic;
  readonly text: string;
  /** The sender's claim about its files, as JSON. */
  readonly claim?: string | undefined;
}

/** Writes 0x200000003 as `2.3`. */
export function zxidText(zxid: number): string {
  return zxid < 0 ? 'none' : `${epochOf(zxid)}.${zxid % 2 ** 32}`;
}

export function describeVote(vote: Notification): Message {
  const { state, leader, peerEpoch, zxid, electionEpoch, claimText } = vote;
  const candidate = `${leader} (epoch ${peerEpoch}, zxid ${zxidText(zxid)})`;
  const choice = leader < 0 ? 'no member' : candidate;
  const suspicion = claimText?.includes('"suspectsLeader":true') ? ', suspects it' : '';
  const text = `VOTE for ${choice}, round ${electionEpoch}, ${peerStates[state]}${suspicion}`;
  return { topic: 'votes', text, claim: claimText };
}

export function describePacket(packet: ReceivedPacket): Message {
  const name = packetNames.get(packet.type) ?? `type ${packet.type}`;
  const data = dataReader(packet, new JuteReader(packet.bytes, 0, 0));
  const text = `${name} ${fieldsOf(name, packet.zxid, data)}`.trimEnd();
  if (name === 'PING' || name === 'PROGRESS') return { topic: 'pings', text: name };
  if (name.startsWith('LEASE')) return { topic: 'leases', text };
  if (name === 'CLAIM') return { topic: 'claims', text, claim: claimIn(packet) };
  const isHello = name === 'FOLLOWERINFO' || name === 'OBSERVERINFO';
  return { topic: 'packets', text, claim: isHello ? claimIn(packet) : undefined };
}

function fieldsOf(name: string, zxid: number, data: JuteReader): string {
  switch (name) {
    case 'FOLLOWERINFO':
    case 'OBSERVERINFO':
      return `accepted epoch ${epochOf(zxid)}`;
    case 'LEADERINFO':
      return `new epoch ${epochOf(zxid)}`;
    case 'ACKEPOCH': {
      const epoch = data.readInt();
      const current = epoch < 0 ? 'accepted before' : `current epoch ${epoch}`;
      return `${current}, last zxid ${zxidText(zxid)}`;
    }
    case 'PROPOSAL':
    case 'INFORM': {
      const { type, cxid } = readTxnHeader(data);
      const isMove = type === OpCode.error && cxid === moveXid;
      return `${zxidText(zxid)} ${isMove ? 'move of a session' : operationText(type, data)}`;
    }
    case 'REQUEST':
      data.position += sessionAndXidBytes;
      return operationText(data.readInt(), data);
    case 'HANDOVER':
      return `to ${data.readLongAsDouble()}`;
    case 'LEASEREPORT':
      return `with ${(data.remaining - originAndTimeBytes) / sessionBytes} sessions`;
    case 'LEASEHELLO':
    case 'LEASEROUND':
    case 'LEASEGRANT':
    case 'CLAIM':
    case 'CONFIRMEPOCH':
      return '';
    default:
      return zxid < 0 ? '' : zxidText(zxid);
  }
}

function operationText(type: number, record: JuteReader): string {
  const name = Object.entries(OpCode).find(([, code]) => code === type)?.[0] ?? String(type);
  return type === OpCode.create ? `${name} ${record.readString()}` : name;
}

function claimIn({ bytes, dataStart, dataEnd }: ReceivedPacket): string | undefined {
  return /\{".*\}/.exec(decodeUtf8(bytes, dataStart, dataEnd))?.[0];
}

function epochOf(zxid: number): number {
  return Math.floor(zxid / 2 ** 32);
}

const peerStates = ['looking', 'following', 'leading', 'observing'];
const sessionAndXidBytes = 12;
const originAndTimeBytes = 16;
const sessionBytes = 12;
const packetNames = new Map<number, string>(
  Object.entries(PacketType).map(([name, type]) => [type, name.toUpperCase()]),
);
