// The loads and faults of the benchmark, and the figures that all of them have.
import { setTimeout as delay } from 'node:timers/promises';
import { timesOf } from '../shared/process-times.mjs';
import { cpuMs, residentBytes } from '../shared/servers.mjs';

/** @import { ServerProcess } from '../../tests/support/server-process.ts' */
/** @import { Stage } from './stage.mjs' */

/**
 * The figures that only some rows have.
 * @typedef {object} Outcome
 * @property {number[]} [faultyIds] the members whose clients are no bystanders
 * @property {number} [doneMs] until each session that is not lost had its answer
 * @property {number} [unanswered] sessions that still waited at the end
 * @property {number} [perSecond]
 * @property {number} [p99Ms]
 * @property {number} [slowestMs]
 * @property {number} [membersUs] their processor time for each request, or for each session
 * @property {number} [compilingCores] used by Java's compilers meanwhile
 * @property {number[]} [memberBytes] resident
 * @property {number[]} [memberCores]
 */

/**
 * @typedef {object} Row
 * @property {string} name as in --rows
 * @property {string} title
 * @property {(stage: Stage, scene: Scene) => Promise<Outcome>} run
 */

/** @typedef {{ leader: ServerProcess, follower: ServerProcess, seconds: number }} Scene */
/** @typedef {Awaited<ReturnType<typeof measureRow>>} Figures */

/** Of both remaining members together. */
const busySessionsMax = 1600;
const busyBeforeStopMs = 2000;

/** @type {Row[]} */
export const rows = [
  { name: 'reads', title: 'all read in a loop', run: readInLoop },
  { name: 'large', title: 'watchers read 500 KB', run: (stage) => wake(stage, 'large') },
  { name: 'list', title: 'watchers list 1,000', run: (stage) => wake(stage, 'list') },
  { name: 'move', title: 'all move, 100 at a time', run: moveAll },
  { name: 'follower', title: 'a follower stops', run: stopBesideBusyMembers },
  { name: 'leader', title: 'the leader is killed', run: killLeader },
  { name: 'restart', title: 'all members restart', run: restart },
];

/** @type {Row} */
export const idleRow = { name: 'idle', title: 'all are idle', run: stayIdle };
/** @type {Row} */
export const idleStopRow = { name: 'idle-stop', title: 'a follower stops', run: stopFollower };

/**
 * @param {Stage} stage
 * @param {Row} row
 * @param {number} seconds of a steady load
 */
export async function measureRow(stage, row, seconds) {
  const { ensemble, load, locks } = stage;
  await stage.gather();
  await locks.renew();
  const scene = { leader: await ensemble.leader(), follower: await ensemble.follower(), seconds };
  const [epoch, before, startMs] = [stage.epoch, await load.tell('begin'), performance.now()];
  stage.limit(ensemble.members);
  const { faultyIds = [], ...outcome } = await row.run(stage, scene);
  await load.tell('rest');
  const after = await stage.untilNone(
    ({ away, waiting }) => away + waiting + Number(!locks.areDecided),
  );
  stage.liftLimits();
  const holders = locks.figures(faultyIds);
  const elapsedMs = performance.now() - startMs;
  return {
    ...outcome,
    elections: stage.epoch - epoch,
    lost: after.lost + after.away,
    lostCurator: after.lostCurator,
    lostKazoo: after.lostKazoo,
    lostHolderTimeoutsMs: holders.lostTimeoutsMs,
    disconnects: after.disconnects + holders.disconnects,
    twoHoldersMs: holders.twoHoldersMs,
    crashes: ensemble.members.filter(({ id, isRunning }) => !isRunning && !faultyIds.includes(id))
      .length,
    loadCores: (after.cpuMs - before.cpuMs) / elapsedMs,
    elapsedMs,
  };
}

/** @type {Row['run']} */
export async function readInLoop(stage, { seconds }) {
  const { load } = stage;
  const [startMs, before] = [performance.now(), timesOf(process.pid)];
  const membersUsFor = countMembersTime(stage);
  const first = await load.tell('read');
  await delay(1000 * seconds);
  const { replies, p99Ms, slowestMs } = await load.tell('rest');
  const elapsedMs = performance.now() - startMs;
  return {
    perSecond: (1000 * (replies - first.replies)) / elapsedMs,
    p99Ms,
    slowestMs,
    membersUs: membersUsFor(replies - first.replies),
    compilingCores: (timesOf(process.pid).compilersMs - before.compilersMs) / elapsedMs,
  };
}

/**
 * @param {Stage} stage
 * @param {'large' | 'list'} read
 */
export async function wake(stage, read) {
  await stage.load.tell(`wake ${read}`);
  const membersUsFor = countMembersTime(stage);
  let startMs = 0;
  await stage.withClient(async (zk) => {
    await zk.exists('/crowd');
    startMs = performance.now();
    // The change may take the writer's connection with it. The watchers show whether it was made.
    await zk.setData('/crowd', '').catch(() => {});
  });
  const outcome = await untilAnswered(stage, startMs);
  return { ...outcome, membersUs: membersUsFor(stage.configuration.sessions) };
}

/**
 * Measures what a returning client costs. With so few at a time, no handshake is wasted.
 * @type {Row['run']}
 */
async function moveAll(stage) {
  const [startMs, membersUsFor] = [performance.now(), countMembersTime(stage)];
  await stage.load.tell('move -1');
  await stage.load.tell('rotate');
  const outcome = await untilAnswered(stage, startMs);
  return { ...outcome, membersUs: membersUsFor(stage.configuration.sessions) };
}

/**
 * Returns a function that divides the members' processor time from now on by a number, in µs.
 * @param {Stage} stage
 */
function countMembersTime({ ensemble: { members } }) {
  const sumMs = () => members.reduce((sum, one) => sum + (one.isRunning ? cpuMs(one) : NaN), 0);
  const beforeMs = sumMs();
  return (/** @type {number} */ count) => (1000 * (sumMs() - beforeMs)) / count;
}

/** @type {Row['run']} */
async function stopBesideBusyMembers(stage, scene) {
  await stage.load.tell(`list ${scene.follower.id - 1} ${busySessionsMax}`);
  await delay(busyBeforeStopMs);
  return stopFollower(stage, scene);
}

/** @type {Row['run']} */
async function stopFollower(stage, { follower }) {
  await stage.load.tell(`move ${follower.id - 1}`);
  follower.signal('SIGTERM');
  const outcome = await untilAnswered(stage, performance.now());
  await follower.kill();
  return { ...outcome, faultyIds: [follower.id] };
}

/** @type {Row['run']} */
async function killLeader(stage, { leader }) {
  await stage.load.tell(`move ${leader.id - 1}`);
  const startMs = performance.now();
  await leader.kill();
  // A connection that was held through the election counts as back when it reaches a leader.
  await stage.load.tell('sync');
  return { ...(await untilAnswered(stage, startMs)), faultyIds: [leader.id] };
}

/** @type {Row['run']} */
async function restart(stage) {
  const { ensemble, load } = stage;
  await load.tell('move -1');
  const startMs = performance.now();
  stage.liftLimits();
  await ensemble.kill();
  for (const member of ensemble.members) member.start();
  stage.limit(ensemble.members);
  const faultyIds = ensemble.members.map(({ id }) => id);
  return { ...(await untilAnswered(stage, startMs)), faultyIds };
}

/** @type {Row['run']} */
async function stayIdle({ ensemble: { members } }, { seconds }) {
  const beforeMs = members.map((member) => cpuMs(member));
  await delay(1000 * seconds);
  return {
    memberCores: members.map((one, i) => (cpuMs(one) - (beforeMs[i] ?? 0)) / (1000 * seconds)),
    memberBytes: members.map(residentBytes),
  };
}

/**
 * @param {Stage} stage
 * @param {number} startMs
 * @returns {Promise<Outcome>}
 */
async function untilAnswered(stage, startMs) {
  const { owing, paidAgoMs } = await stage.untilNone((state) => state.owing);
  const doneMs = performance.now() - paidAgoMs - startMs;
  // Without any answer, the last one is older than the start.
  return { unanswered: owing, ...(owing === 0 && doneMs > 0 && { doneMs }) };
}
