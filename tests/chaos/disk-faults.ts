import { setTimeout as delay } from 'node:timers/promises';
import { pollTimeoutMs } from '../support/four-letter-words.ts';
import type { ServerProcess } from '../support/server-process.ts';
import { until } from '../support/until.ts';
import { type Fault, some } from './fault.ts';

/** Faults of the members' disks. */
export const diskFaults: readonly Fault[] = [
  {
    name: 'wiped member',
    weight: 2,
    async run(ensemble, random, { beforeLoss }) {
      const [id = 1] = some(ensemble, random, 1);
      // The other members are healthy and have all transactions, so no acknowledged write is lost.
      await ensemble.untilServing();
      const member = ensemble.member(id);
      await member.kill();
      beforeLoss();
      member.wipe();
      member.start();
      await member.untilServing();
      return `member ${id}`;
    },
  },
  {
    name: 'full disk',
    weight: 4,
    isPossible: ({ disks, ids }) => disks.size === ids.length,
    async run(ensemble, random) {
      const ids = some(ensemble, random, random.oneIn(4) ? 3 : 1);
      for (const id of ids) ensemble.disks.get(id)?.fill();
      for (const id of ids) ensemble.hadFullDisk.add(id);
      await delay(1000 + random.below(4000));
      const details: string[] = [];
      for (const id of ids) {
        const member = ensemble.member(id);
        const ending = member.isRunning ? 'it goes on' : `it ended with ${member.ending}`;
        details.push(`member ${id}: ${ending}${await startInVain(member, random.oneIn(2))}`);
      }
      for (const id of ids) ensemble.disks.get(id)?.free();
      await Promise.all(ids.map((id) => recover(ensemble.member(id))));
      return details.join('; ');
    },
  },
];

/** Starts a member that has exited. One that runs may be about to exit for its last write. */
async function recover(member: ServerProcess): Promise<void> {
  await until(
    `${member.name} serves or ends`,
    async () => !member.isRunning || (await member.mode(pollTimeoutMs)) !== 'none',
    { detail: () => member.logTail() },
  );
  if (!member.isRunning) member.start();
}

/** Starts a member that has exited while its disk is still full, and reports the result. */
async function startInVain(member: ServerProcess, isWanted: boolean): Promise<string> {
  if (member.isRunning || !isWanted) return '';
  member.start();
  await delay(2000);
  return member.isRunning
    ? ', started all the same'
    : `, and again at its start with ${member.ending}`;
}
