/** The decoders of the messages between members, without a member behind them. */
import assert from 'node:assert/strict';
import { JuteError } from '@meerkat/protocol';
import {
  encodeInitialMessage,
  encodeInquiryMessage,
  InitialMessageReader,
} from '#packages/engine/src/election/initial-message.ts';
import {
  decodeNotification,
  encodeNotification,
} from '#packages/engine/src/election/notification.ts';
import { PacketReader } from '#packages/engine/src/replication/wire/packet-reader.ts';
import {
  type ReceivedPacket,
  readPacketIds,
} from '#packages/engine/src/replication/wire/quorum-packet.ts';
import { readWholeAndInPieces } from '../inputs.ts';
import type { Target } from '../target.ts';
import { recordedPackets } from './recorded-packets.ts';

/** The first message on the election port. */
export function electionHello(): Target {
  const addresses = ['zk1.example', '10.0.0.1', 'fe80::1', '::'].map((host) => ({ host, port: 1 }));
  return {
    seeds: [
      ...[true, false].map((isSeveral) => encodeInitialMessage(1, addresses, isSeveral)),
      encodeInquiryMessage(1),
    ],
    run(input) {
      const message = readWholeAndInPieces(input, (pieces) => {
        const reader = new InitialMessageReader();
        for (const piece of pieces) reader.push(piece, 0, piece.length);
        return reader.message;
      });
      if (message === null) return false;
      assert.ok(Number.isSafeInteger(message.sid ?? 0), 'an id is exact');
      for (const { host, port } of message.addresses) {
        assert.ok(host !== '' && port <= 0xffff, 'an address has a host and a port');
      }
      return true;
    },
  };
}

/** A vote, in the formats of all versions. */
export function electionNotification(): Target {
  const vote = { state: 0, leader: 3, zxid: 2 ** 32, electionEpoch: 1, peerEpoch: 1 } as const;
  const seed = encodeNotification({ ...vote, version: 2, configText: 'version=1' }).subarray(4);
  return {
    seeds: [seed, seed.subarray(0, 28), seed.subarray(0, 40)],
    run(input) {
      const decoded = decodeNotification(input, 0, input.length);
      if ('malformed' in decoded) return false;
      // As in Java, characters above U+FFFF do not survive the encoding.
      const encodable = (text: string): string => text.replace(/[\ud800-\udfff]/g, '?');
      const { configText, claimText } = decoded;
      const claim = claimText === undefined ? {} : { claimText: encodable(claimText) };
      const expected = {
        ...decoded,
        version: 2,
        configText: encodable(configText ?? ''),
        ...claim,
      };
      const frame = encodeNotification(expected);
      assert.deepEqual(decodeNotification(frame, 4, frame.length), expected);
      return true;
    },
  };
}

/** The stream between a leader and a learner, with limits that short inputs can exceed. */
export function quorumPackets(): Target {
  return {
    seeds: recordedPackets('serving', 'diff').map(({ bytes }) => bytes),
    run(input) {
      const packets = readWholeAndInPieces(input, readPackets);
      return packets.length > 0 && !packets.includes('malformed');
    },
  };
}

function readPackets(pieces: readonly Buffer[]): string[] {
  const packets: string[] = [];
  const limits = { dataBytesMax: 400, authIdsMax: 4, authBytesMax: 100 };
  const onPacket = (packet: ReceivedPacket): void => void packets.push(describePacket(packet));
  const reader = new PacketReader(limits, {
    onPacket,
    onRaw: () => 0,
    isRaw: false,
    isPaused: false,
  });
  try {
    for (const piece of pieces) reader.push(piece, 0, piece.length);
    assert.ok(reader.keptBytes < 600, 'the reader keeps one packet at most');
  } catch (error) {
    if (!(error instanceof JuteError)) throw error;
    packets.push('malformed');
  }
  return packets;
}

function describePacket(packet: ReceivedPacket): string {
  const { type, zxid, bytes, dataStart, dataEnd, isCut } = packet;
  const data = Buffer.from(bytes.subarray(dataStart, dataEnd)).toString('hex');
  return JSON.stringify([type, zxid, isCut, data, readPacketIds(packet)]);
}
