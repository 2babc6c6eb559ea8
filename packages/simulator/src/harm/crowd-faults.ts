/** The faults of `--crowd`: more input than a member can handle, and timers that are late. */
import { ProcessClock } from '@meerkat/world';
import { ClusterConnection } from '../members/cluster-connection.ts';
import * as costs from './allowed-costs.ts';
import { clientsHost, cutOff, kill, type SingleFault, type Target } from './single-faults.ts';

type Injection = SingleFault['inject'];

export const crowdFaults: Readonly<Record<string, SingleFault>> = {
  'busy leader': { of: 'leader', crowdAt: 'it', cost: costs.load, inject: wakeCrowds },
  'busy learner': { of: 'learner', crowdAt: 'it', cost: costs.load, inject: wakeCrowds },
  'busy leader cut off': {
    of: 'leader',
    crowdAt: 'it',
    cost: costs.silentLeader,
    inject: all(wakeCrowds, cutOff),
  },
  'busy learner cut off': {
    of: 'learner',
    crowdAt: 'it',
    cost: costs.silentLearner,
    inject: all(wakeCrowds, cutOff),
  },
  'stopped follower beside busy members': {
    of: 'follower',
    crowdAt: 'others',
    cost: costs.stoppedBesideLoad,
    inject: all(wakeCrowds, stop, queueConnections),
  },
  'killed leader beside busy members': {
    of: 'leader',
    crowdAt: 'others',
    cost: costs.lostLeaderBesideLoad,
    inject: all(wakeCrowds, kill, queueConnections),
  },
  'late timers of a leader': {
    of: 'leader',
    crowdAt: 'it',
    cost: costs.leaderWithoutTimers,
    inject: all(mayWakeCrowds, holdTimers),
  },
  'late timers of a learner that is cut off': {
    of: 'learner',
    crowdAt: 'it',
    cost: costs.silentLearner,
    inject: all(mayWakeCrowds, holdTimers, cutOff),
  },
};

function all(...injections: readonly Injection[]): Injection {
  return (target) => {
    const ends = injections.map((inject) => inject(target));
    return () => {
      for (const end of ends) end();
    };
  };
}

function wakeCrowds({ crowds }: Target): () => void {
  for (const crowd of crowds) crowd.start();
  return () => {
    for (const crowd of crowds) crowd.stop();
  };
}

function mayWakeCrowds(target: Target): () => void {
  return target.random.percent(50) ? wakeCrowds(target) : () => {};
}

function holdTimers({ member, durationMs }: Target): () => void {
  member.holdTimers(durationMs);
  return () => {};
}

function stop({ world, member }: Target): () => void {
  world.stop(member);
  return () => {
    const describe = (): string => world.describeMembers();
    world.runUntil(() => !member.isUp, stopMsMax, 'a member stops in time', describe);
    world.start(member);
  };
}

/**
 * Fills the queues of the other members with connections that wait to be accepted. They stand for
 * the many further clients of the member, and send nothing.
 */
function queueConnections({ world, member, random }: Target): () => void {
  const network = world.fabric.networkOf(clientsHost, new ProcessClock(world.clock));
  const count = random.below(queuedMax);
  world.logEvent(`${count} connections wait at each other member`);
  const connections = world.members
    .filter((each) => each !== member && each.isUp)
    .flatMap(({ host }) =>
      Array.from({ length: count }, () => new ClusterConnection(network, host)),
    );
  return () => {
    for (const connection of connections) connection.close();
  };
}

const queuedMax = 300;
const stopMsMax = 2000;
