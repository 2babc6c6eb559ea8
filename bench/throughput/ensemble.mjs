// Compares the operations per second of three members with those of three Java members.
import { withEnsembles } from '../shared/servers.mjs';
import { alternateRounds } from '../shared/side-by-side.mjs';
import { targetsOf } from '../shared/targets.mjs';
import { measureWorkloads, printSpeeds } from './workloads.mjs';

/** @type {import('./workloads.mjs').Workload[]} */
const workloads = [
  { name: 'getData, one at a time', mix: 'get', target: 1.8 },
  { name: 'setData, one at a time', mix: 'set', target: 4 },
  { name: 'setData, one client alone', mix: 'set', connections: 1, target: 2 },
  { name: 'setData of 1 KB, 50 pipelined', mix: 'set', depth: 50, bytes: 1024, target: 4 },
  { name: "Kafka's mix, 10 pipelined", mix: 'kafka', depth: 10, keys: 100, target: 3 },
  { name: "Solr's mix", mix: 'solr', keys: 100, target: 3 },
  { name: "Dubbo's mix", mix: 'dubbo', keys: 100, target: 3 },
  { name: 'reads of 10,000 watchers', mix: 'watchers', connections: 10_000, target: 3 },
];

/** @param {import('../run.mjs').BenchSettings} settings */
export async function ensemble(settings) {
  printSpeeds('Three members', settings, await measureEnsembles(settings));
}

/**
 * The other ensemble is idle meanwhile. If it were paused, it would lose its leader.
 * @param {import('../run.mjs').BenchSettings} settings
 */
export function measureEnsembles(settings) {
  const configOf = () => ({ maxSessionsPerAddress: 0 });
  const variants = targetsOf(settings.only).map((target) => ({ target, configOf }));
  return withEnsembles(settings.data, variants, async (ensembles) => {
    const subjects = [];
    for (const each of ensembles) {
      // A single client connects to the first address, and has the longer way through a follower.
      const leader = await each.leader();
      const members = [...each.members.filter((member) => member !== leader), leader];
      subjects.push({ connectString: members.map((member) => member.connectString).join() });
    }
    return measureWorkloads(workloads, settings, compareIn(subjects, settings));
  });
}

/**
 * @param {{ connectString: string }[]} subjects
 * @param {import('../run.mjs').BenchSettings} settings
 * @returns {import('./workloads.mjs').CompareTargets}
 */
function compareIn(subjects, settings) {
  return (measure) =>
    alternateRounds(subjects, settings, (subject, { seconds }) => measure(subject, seconds));
}
