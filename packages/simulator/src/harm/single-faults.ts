/** The faults of `--harm`. Each row names the member, the allowed cost, and the injection. */
import { assert } from '@meerkat/protocol';
import { demand, pick, type SeededRandom } from '@meerkat/world';
import type { EnsembleWorld } from '../ensemble/ensemble-world.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { memberLine } from '../members/ensemble-settings.ts';
import { changedMembers, type ModelReconfig } from '../model/model-reconfig.ts';
import * as costs from './allowed-costs.ts';
import type { Crowd } from './crowd.ts';

export interface SingleFault {
  /** The member that has it. A learner is a follower or an observer. */
  readonly of: 'leader' | 'follower' | 'learner';
  readonly cost: (circumstances: costs.Circumstances) => costs.AllowedCost;
  /** Returns the function that ends the fault. */
  readonly inject: (target: Target) => () => void;
  /** Default: any duration. */
  readonly drawDurationMs?: (random: SeededRandom) => number;
  /** That of the member. Default: none. */
  readonly leaderPriority?: number;
  /** Whether the member has a crowd, or each other one. All members then run an event loop. */
  readonly crowdAt?: 'it' | 'others';
}

export interface Target {
  readonly world: EnsembleWorld;
  readonly member: EnsembleMember;
  readonly random: SeededRandom;
  readonly durationMs: number;
  readonly crowds: readonly Crowd[];
}

export const clientsHost = 'clients';
/** A permanent fault outlasts the longest session, and the wait for a preferred leader. */
export const permanentMs = 35_000;

export const singleFaults: Readonly<Record<string, SingleFault>> = {
  'paused learner': { of: 'learner', cost: costs.silentLearner, inject: pause },
  'learner cut off': { of: 'learner', cost: costs.silentLearner, inject: cutOff },
  'learner without power': { of: 'learner', cost: costs.silentLearner, inject: powerOff },
  'bad link': { of: 'follower', cost: costs.silentLearner, inject: damageLink },
  'network down': { of: 'leader', cost: costs.noQuorum, inject: cutAllOff },
  'lost packets': { of: 'leader', cost: costs.lostPackets, inject: losePackets },
  'reconfigured learner': { of: 'learner', cost: costs.changedLearner, inject: reconfigure },
  'reconfigured leader': { of: 'leader', cost: costs.changedLeader, inject: reconfigure },
  'handover beside a bad link': {
    of: 'follower',
    cost: costs.handoverBesideBadLink,
    inject: withHandover(damageLink),
  },
  'handover after a removal': {
    of: 'follower',
    cost: costs.handover,
    inject: withHandover(remove),
  },
  'preferred follower behind': {
    of: 'follower',
    cost: costs.nothing,
    inject: slowDiskDown,
    drawDurationMs: () => permanentMs,
    leaderPriority: 1,
  },
  'short outage': {
    of: 'leader',
    cost: costs.noQuorum,
    inject: cutAllOff,
    // Some streams then resume at once, and others just before the usual `syncLimit`.
    drawDurationMs: (random) => 4500 + random.below(2000),
  },
  'killed learner beside slow disks': {
    of: 'learner',
    cost: costs.movesBesideSlowDisks,
    inject: killBesideSlowDisks,
  },
  'paused leader': { of: 'leader', cost: costs.silentLeader, inject: pause },
  'leader cut off': { of: 'leader', cost: costs.silentLeader, inject: cutOff },
  'leader without power': { of: 'leader', cost: costs.lostLeader, inject: powerOff },
  'killed leader': { of: 'leader', cost: costs.lostLeader, inject: kill },
};

function pause({ member }: Target): () => void {
  member.pause(1e8);
  return () => member.resume();
}

export function kill({ world, member }: Target): () => void {
  world.crash(member, 'kill');
  return () => world.start(member);
}

/** A machine without power resets no connection. It does when it has started again. */
function powerOff(target: Target): () => void {
  const { world, member } = target;
  pause(target);
  const unblock = block(world, bothWays(member.host, [...hostsOf(world), clientsHost]));
  return () => {
    world.crash(member, 'power');
    unblock();
    world.start(member);
  };
}

/** Its clients still reach it. */
export function cutOff({ world, member }: Target): () => void {
  return block(world, bothWays(member.host, hostsOf(world)));
}

function cutAllOff({ world }: Target): () => void {
  return block(world, allDirections(world));
}

/** Between a member and the leader, one direction or both lose many packets, or all. */
function damageLink({ world, member, random }: Target): () => void {
  const both = bothWays(member.host, [world.leader?.host ?? '']);
  const directions = random.percent(50) ? both : [pick(random, both)];
  return random.percent(50) ? block(world, directions) : lose(world, directions, 40);
}

function losePackets({ world, random }: Target): () => void {
  return lose(world, allDirections(world), pick(random, [1, 2, 5]));
}

function slowDiskDown({ member }: Target): () => void {
  member.syncMs = 1200;
  return () => {
    member.syncMs = 0;
  };
}

/** A sync then takes longer than a client with a short session waits for its handshake. */
function killBesideSlowDisks(target: Target): () => void {
  const { members } = target.world;
  for (const member of members) member.syncMs = costs.slowSyncMs;
  const restart = kill(target);
  return () => {
    for (const member of members) member.syncMs = 0;
    restart();
  };
}

/** Removes a member, or changes it from a voter to an observer or back. */
function reconfigure(target: Target): () => void {
  const { id, isVoter } = target.member;
  if (target.random.percent(50)) return remove(target);
  const line = memberLine(id, isVoter ? 'observer' : 'participant');
  return changeMembers(target.world, { joining: `server.${id}=${line}`, leaving: null });
}

/** The process of the member continues to run. */
function remove({ world, member }: Target): () => void {
  return changeMembers(world, { joining: null, leaving: String(member.id) });
}

function changeMembers(
  world: EnsembleWorld,
  change: Pick<ModelReconfig, 'joining' | 'leaving'>,
): () => void {
  const request: ModelReconfig = { kind: 'reconfig', newMembers: null, fromConfig: -1, ...change };
  const { configurations, clients } = world;
  const members = changedMembers(configurations.inForce, request);
  const { version } = configurations.inForce;
  assert(typeof members !== 'number', 'the change is valid');
  configurations.noteAsked(members, world.nowMs());
  clients[0]?.submit([request]);
  world.after(3000, () => {
    const isChanged = configurations.inForce.version > version;
    demand(isChanged, 'a reconfiguration succeeds', () => JSON.stringify(change));
  });
  return () => {};
}

function withHandover(inject: SingleFault['inject']): SingleFault['inject'] {
  return (target) => {
    const { world, random } = target;
    world.after(1000 + random.below(4000), () => {
      world.logEvent(`${world.leader?.id} is told to step down`);
      world.leader?.replica?.member?.stepDown(null);
    });
    return inject(target);
  };
}

type Direction = readonly [from: string, to: string];

function block({ fabric }: EnsembleWorld, directions: readonly Direction[]): () => void {
  for (const [from, to] of directions) fabric.setBlocked(from, to, true);
  return () => {
    for (const [from, to] of directions) fabric.setBlocked(from, to, false);
  };
}

function lose(
  { fabric }: EnsembleWorld,
  directions: readonly Direction[],
  percent: number,
): () => void {
  for (const [from, to] of directions) fabric.setLoss(from, to, percent);
  return () => {
    for (const [from, to] of directions) fabric.setLoss(from, to, 0);
  };
}

/** Returns the directions between all members. */
export function allDirections(world: EnsembleWorld): Direction[] {
  const hosts = hostsOf(world);
  return hosts.flatMap((host, index) => bothWays(host, hosts.slice(0, index)));
}

function bothWays(host: string, hosts: readonly string[]): Direction[] {
  return hosts
    .filter((other) => other !== host)
    .flatMap((other): Direction[] => [
      [host, other],
      [other, host],
    ]);
}

function hostsOf({ members }: EnsembleWorld): string[] {
  return members.map(({ host }) => host);
}
