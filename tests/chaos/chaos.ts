// `npm run chaos`: kills, pauses and partitions the processes of an ensemble and fills their disks
// while clients work. The checkers of the simulator and Porcupine verify the recorded history. `npm
// run chaos -- --help`.
import { appendFileSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { hasPeer, type PeerName } from '../support/peers.ts';
import { ChaosEnsemble } from './chaos-ensemble.ts';
import { type ChaosReport, ChaosRun } from './chaos-run.ts';
import { checkRun } from './check-run.ts';
import { faults as allFaults } from './faults.ts';
import { folderPrefix, removeLeftovers } from './leftovers.ts';
import { holderPeers, LockHolders } from './lock-holders.ts';
import { Recorder } from './recorder.ts';

const usage = `npm run chaos [-- options]

Starts an ensemble of server processes and clients, and then, again and again: a fault (kill -9, SIGSTOP,
partitions, slow links, a low bandwidth, slow syncs, a wiped member, a full disk, a second server with a
member's id, as far as the machine allows), a pause, another one.
Between rounds all is healed, every client must be served, and all members must agree. Every byte of every
client's connection and every transaction in the members' logs is recorded in history.jsonl; in the end the
checkers of the simulator and Porcupine read it. Clients of kazoo and Curator contend for a lock meanwhile,
and no two may believe at once that they hold it.

  --minutes <n>    how long (10)
  --members <n>    servers (5)
  --clients <n>    clients (10)
  --think <ms>     the longest pause of a client between two bursts of requests (250)
  --seed <n>       which faults, when (random); processes are not replayed bit for bit
  --fault <text>   only the faults with this text in their names; can be repeated
  --meerkat <file> the members run this meerkat.js, for instance that of a release
  --ports          ports of this machine in place of network namespaces
  --moves          servers move connections between their threads at random moments
  --verbose        tell of each fault
  --keep           leave the folder with data, logs and history
  --check <folder> starts nothing: checks the history.jsonl in a folder once more
  --trace          with --check: tells what it sees

Exit status: 0 all well, 1 something was wrong: the folder is kept then, with the servers' logs, their
data and history.jsonl.
`;

const { values } = parseArgs({
  options: {
    minutes: { type: 'string', default: '10' },
    members: { type: 'string', default: '5' },
    clients: { type: 'string', default: '10' },
    think: { type: 'string', default: '250' },
    seed: { type: 'string' },
    fault: { type: 'string', multiple: true, default: [''] },
    meerkat: { type: 'string' },
    ports: { type: 'boolean', default: false },
    moves: { type: 'boolean', default: false },
    verbose: { type: 'boolean', default: false },
    keep: { type: 'boolean', default: false },
    check: { type: 'string' },
    trace: { type: 'boolean', default: false },
    help: { type: 'boolean', short: 'h', default: false },
  },
});

if (values.help) process.stdout.write(usage);
else if (values.check !== undefined) process.exitCode = await check(values.check);
// After an error, clients may still try to reconnect.
else process.exit(await main());

async function check(folder: string): Promise<number> {
  const path = statSync(folder).isDirectory() ? join(folder, 'history.jsonl') : folder;
  return (await checkRun(path, values.trace ? console.log : undefined)) ? 0 : 1;
}

/** Names the peers that are not installed. With PEERS=required, that ends the run. */
function hasPeers(purpose: string, peers: readonly PeerName[]): boolean {
  const missing = peers.filter((peer) => !hasPeer(peer)).join(', ');
  if (missing === '') return true;
  if (process.env.PEERS !== 'required') {
    console.log(`skipped: ${purpose} (peer not installed: ${missing})`);
    return false;
  }
  console.error(
    `Cannot run ${purpose}: peer not installed: ${missing}, and PEERS=required. Install it with .ci/install-peers soak.`,
  );
  process.exit(1);
}

async function main(): Promise<number> {
  const seed = Number(values.seed ?? Math.floor(Math.random() * 2 ** 31));
  hasPeers('the slow syncs', ['gcc']);
  hasPeers('the check for linearizability', ['porcupine']);
  const hasHolders = hasPeers('the holders of the lock', holderPeers);
  for (const what of removeLeftovers())
    console.log(`removed what an earlier run has left: ${what}`);
  const folder = mkdtempSync(join(tmpdir(), `${folderPrefix}${process.pid}-`));
  if (values.moves) process.env.MEERKAT_PLACEMENT = 'random';
  const ensemble = await ChaosEnsemble.open(folder, Number(values.members), values.ports);
  const { network, disks, members } = ensemble;
  if (values.meerkat !== undefined) {
    for (const member of members) member.command = [process.execPath, resolve(values.meerkat)];
  }
  console.log(
    `seed ${seed}, ${values.members} members, ${values.minutes} minutes, folder ${folder}`,
  );
  console.log(
    `network: ${network.description}; slow links: ${network.slowness ?? 'none'}; low bandwidth: ${network.hasBandwidths ? 'tbf' : 'none'}`,
  );
  console.log(
    `disks: ${disks.size > 0 ? 'one for each member, which can be full' : 'that of this machine'}`,
  );
  const recorder = new Recorder(join(folder, 'history.jsonl'));
  const holders = hasHolders ? new LockHolders(ensemble, recorder, folder) : null;
  const minutes = Number(values.minutes);
  let isWell = false;
  try {
    const [clients, thinkMs] = [Number(values.clients), Number(values.think)];
    const faults = allFaults
      .filter(({ name }) => values.fault.some((text) => name.includes(text)))
      .filter((fault) => fault.isPossible?.(ensemble) ?? true);
    if (faults.length === 0) {
      throw new Error(
        `Cannot run: no possible fault has "${values.fault.join('" or "')}" in its name`,
      );
    }
    const options = {
      recorder,
      holders,
      faults,
      seed,
      clients,
      thinkMs,
      isVerbose: values.verbose,
    };
    const report = await new ChaosRun(ensemble, options).run(minutes * 60_000);
    recorder.close();
    console.log(summary(report));
    if (!(await checkRun(join(folder, 'history.jsonl')))) throw new Error('A check has failed');
    if (values.moves) await reportMoves(ensemble);
    console.log(`all is well with seed ${seed}`);
    isWell = true;
  } catch (error) {
    await holders?.kill();
    recorder.close();
    console.error(error instanceof Error ? error.message : error);
    const again = ['npm run chaos --', ...process.argv.slice(2).map(quoted)];
    if (values.seed === undefined) again.push(`--seed ${seed}`);
    console.error(`Something is wrong. Look at ${folder}; again: ${again.join(' ')}`);
    ensemble.keepDisks();
  }
  if (!isWell || values.keep) {
    for (const member of ensemble.members) {
      appendFileSync(join(folder, `${member.id}.log`), member.log);
    }
    appendFileSync(join(folder, 'holders.log'), holders?.output ?? '');
  }
  await ensemble.end();
  if (isWell && !values.keep) rmSync(folder, { recursive: true, force: true });
  return isWell ? 0 : 1;
}

function quoted(word: string): string {
  return word.includes(' ') ? `'${word}'` : word;
}

/** @throws Error when nothing has moved or a thread has failed, which clients would tolerate */
async function reportMoves({ members }: ChaosEnsemble): Promise<void> {
  let moves = 0;
  for (const member of members) {
    if (member.log.includes('an I/O thread has failed'))
      throw new Error(`An I/O thread of ${member.name} has failed`);
    moves += Number(
      /^zk_meerkat_io_thread_moves\t(\d+)/m.exec(await member.word('mntr'))?.[1] ?? 0,
    );
  }
  if (moves === 0) throw new Error('No connection has moved to an I/O thread');
  console.log(`${moves} moves to I/O threads since the last start of each member`);
}

function summary({ faults, operations, unknown, rounds, healedMsMax }: ChaosReport): string {
  const counts = [...faults]
    .map(([name, count]) => `${count} ${name}`)
    .sort()
    .join(', ');
  return [
    `${rounds} rounds, ${operations} operations (${unknown} without an answer)`,
    `healed within ${(healedMsMax / 1000).toFixed(1)} s`,
    `faults: ${counts}`,
  ].join(', ');
}
