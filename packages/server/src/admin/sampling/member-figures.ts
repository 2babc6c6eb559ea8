import type { LearnerState, Replica, WaitingTime } from '@meerkat/engine';
import type { Total } from './recent-averages.ts';
import type { StallMonitor } from './stall-monitor.ts';

/** The totals of the figures that are reported as recent averages. */
export function* figureTotals(
  replica: Replica,
  stalls: StallMonitor,
  nowMs: number,
): Generator<[string, Total]> {
  yield ['meerkat_busy_ratio', { sum: performance.eventLoopUtilization().active, count: nowMs }];
  yield ['meerkat_loop_delay_ms', stalls.delays];
  if (replica.log !== null) yield ['meerkat_fsync_ms', replica.log.syncTime];
  for (const [id, time] of ackTimes(replica)) yield [`meerkat_member_${id}_ack_ms`, totalOf(time)];
  for (const { sid, pingTime } of servingLearners(replica)) {
    yield [`meerkat_member_${sid}_ping_ms`, totalOf(pingTime)];
  }
}

/** The id of the server and, on a leader, the progress of each learner at this moment. */
export function* currentFigures(replica: Replica, nowMs: number): Generator<[string, number]> {
  const { member, config } = replica;
  yield ['meerkat_server_id', config.ensemble?.myId ?? 0];
  if (member?.role !== 'leading') return;
  yield ['meerkat_leader_epoch', member.epoch];
  yield ['meerkat_leader_stuck_ms', Math.round(member.ackTimes?.own.stuckMs(nowMs) ?? 0)];
  for (const [id, { count, pending }] of ackTimes(replica)) {
    yield [`meerkat_member_${id}_acks`, count];
    yield [`meerkat_member_${id}_acks_pending`, pending];
  }
  for (const { sid, ackTime, pingTime } of servingLearners(replica)) {
    const stuckMs = Math.max(ackTime.stuckMs(nowMs), pingTime.stuckMs(nowMs));
    yield [`meerkat_member_${sid}_stuck_ms`, Math.round(stuckMs)];
    yield [`meerkat_member_${sid}_pings`, pingTime.count];
    yield [`meerkat_member_${sid}_pings_pending`, pingTime.pending];
  }
}

/** The acknowledgement times of a leader and its followers by id; none in other roles. */
export function* ackTimes(replica: Replica): Generator<[number, WaitingTime]> {
  const { member, config } = replica;
  if (member?.role !== 'leading' || member.ackTimes === null) return;
  yield [config.serverId, member.ackTimes.own];
  for (const { sid, type, ackTime } of servingLearners(replica)) {
    if (type === 'participant') yield [sid, ackTime];
  }
}

/** The learners of a leader that serve and are in the configuration. */
export function servingLearners({ member }: Replica): LearnerState[] {
  return (
    member?.learners.filter(
      ({ sid, isServing }) => isServing && member.view.member(sid) !== null,
    ) ?? []
  );
}

/** A waiting time as a total, ms. */
export function totalOf({ count, sumMs }: WaitingTime): Total {
  return { count, sum: sumMs };
}
