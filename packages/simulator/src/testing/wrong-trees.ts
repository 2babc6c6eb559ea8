/** Faults that make a tree contradict a digest, although no file is damaged. */
import { PacketType, type ReceivedPacket, typeIn } from '@meerkat/engine';
import { assert, epochOf, OpCode } from '@meerkat/protocol';
import type { EnsembleMember } from '../members/ensemble-member.ts';

/** Makes a running member apply its next create with another time, as a fault of memory would. */
export function spoilTree({ replica }: EnsembleMember): void {
  assert(replica !== null, 'the member runs');
  const { applier } = replica;
  const apply = applier.apply.bind(applier);
  applier.apply = (bytes, start, end, reply, known) => {
    if (!creates.includes(typeIn(bytes, start))) return apply(bytes, start, end, reply, known);
    applier.apply = apply;
    const copy = bytes.slice(start, end);
    copy.set([(copy[27] ?? 0) ^ 1], 27);
    return apply(copy, 0, copy.length, reply);
  };
}

/** Lets a leader predict one wrong stat, as a fault that is not known yet would. */
export function mispredict({ replica }: EnsembleMember): void {
  assert(replica !== null, 'the member runs');
  const { outstanding } = replica.state;
  const endChange = outstanding.endChange.bind(outstanding);
  outstanding.endChange = (record) => {
    outstanding.endChange = endChange;
    record.pzxid++;
    endChange(record);
  };
}

/** Lets a member go on whatever the digests say, as ZooKeeper does. */
export function ignoreDigests({ replica }: EnsembleMember): void {
  Object.defineProperty(replica?.applier, 'isContradicted', { value: false });
}

/** Leaves the transactions of an epoch out of each history that a running member receives. */
export function skipEpoch({ replica }: EnsembleMember, epoch: number): void {
  const peers = replica?.member?.context.peers;
  assert(peers !== undefined, 'the member runs');
  const dial = peers.dial.bind(peers);
  const changed = new WeakSet<object>();
  peers.dial = (target, timeoutMs, events) => {
    if ('onPacket' in events && !changed.has(events)) {
      changed.add(events);
      const onPacket = (events.onPacket as (packet: ReceivedPacket) => void).bind(events);
      events.onPacket = (packet: ReceivedPacket): void => {
        const isTransaction = transactionTypes.includes(packet.type);
        if (!isTransaction || epochOf(packet.zxid) !== epoch) onPacket(packet);
      };
    }
    return dial(target, timeoutMs, events);
  };
}

const creates: readonly number[] = [OpCode.create, OpCode.create2];
const transactionTypes: readonly number[] = [PacketType.proposal, PacketType.commit];
