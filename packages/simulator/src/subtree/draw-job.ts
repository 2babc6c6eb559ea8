import { asZxid } from '@meerkat/protocol';
import { clientLiveTree, type ExportedZnode, readTree, subtreeLimits } from '@meerkat/subtree';
import type { SeededRandom } from '@meerkat/world';
import type { CommandLine, Job, SeriesJob } from './job.ts';
import type { RandomWrites } from './random-writes.ts';
import type { SubtreeWorld } from './subtree-world.ts';

/** Builds a subtree below a new znode `base`, has an accident in it, and draws a command line. */
export async function drawJob(
  base: string,
  world: SubtreeWorld,
  random: SeededRandom,
  writes: RandomWrites,
): Promise<Job | SeriesJob> {
  const { zk } = world.operator;
  const command = commands[random.below(commands.length)] ?? 'restore';
  const [isRestore, isImport] = [command === 'restore', command === 'import'];
  const [parent, root] = [`${base}/p`, `${base}/p/app`];
  writes.privatePercent = random.percent(55) ? 0 : 70;
  for (const path of [base, parent, root, `${root}2`]) await zk.create(path, writes.data());
  for (let left = 3 + random.below(30); left > 0; left--) await writes.send(zk, root, 70);
  await zk.setData(base, writes.data());
  const goodZxid = asZxid(Number(zk.lastZxid));
  const exported = isImport ? await exportOf(world, root) : [];
  const isDeleted = random.percent(isRestore || command === 'undo' ? 45 : isImport ? 20 : 0);
  for (let left = isDeleted ? random.below(6) : 1 + random.below(25); left > 0; left--)
    await writes.send(zk, root, 30);
  // Ephemerals prevent a move.
  if (command === 'move' && random.percent(80))
    for (const [path, { owner }] of world.truth.below(root)) if (owner > 0n) await zk.delete(path);
  if (isDeleted) await zk.deleteTree(isRestore && random.percent(30) ? parent : root);
  await zk.setData(base, writes.data());
  const line: CommandLine = {
    path: root,
    isSuperuser: random.percent(50),
    // The lowest value of --max-buffer, and its default.
    maxBuffer: random.percent(command === 'move' ? 10 : 75) ? 1024 : 1_048_575,
  };
  if (command !== 'restore' && command !== 'undo')
    return drawSeries({ ...line, command, exported }, random);
  return {
    ...line,
    command,
    goodZxid,
    badZxid: asZxid(Number(zk.lastZxid)),
    source: await world.leaderFiles(),
    acl: isRestore && random.percent(50),
    deleteExtra: isRestore && random.percent(60),
    curtain: isRestore && random.percent(50),
    raise: random.percent(90),
    ...(random.percent(75) && {
      sizes: {
        limits: { ...subtreeLimits, planZnodesMax: 1 + random.below(4) },
        namesBytesMax: random.percent(50) ? 1 : undefined,
      },
      heldBytesMax: random.below(5000),
    }),
  };
}

const commands = [
  'restore',
  'restore',
  'restore',
  'restore',
  'undo',
  'undo',
  'delete',
  'deleteall',
  'copy',
  'move',
  'import',
  'import',
] as const;

function drawSeries(
  job: CommandLine & Pick<SeriesJob, 'command' | 'exported'>,
  random: SeededRandom,
): SeriesJob {
  const { command, path } = job;
  const isCopy = command === 'copy';
  const newRoot = isCopy && random.percent(25) ? `${path}/copy` : `${path}3`;
  const limits = {
    planZnodesMax: 1 + random.below(8),
    keptSeriesBytesMax: random.percent(60) ? 0 : subtreeLimits.keptSeriesBytesMax,
  };
  return {
    ...job,
    target: isCopy || command === 'move' ? newRoot : path,
    isConfirmed: command === 'delete' || (command !== 'deleteall' && random.percent(50)),
    overwrite: random.percent(70),
    sizes: {
      limits: random.percent(75) ? limits : subtreeLimits,
      namesBytesMax: random.percent(50) ? 1 : undefined,
    },
    readZnodesMax: random.percent(50) ? 1 + random.below(4) : Infinity,
  };
}

async function exportOf(world: SubtreeWorld, root: string): Promise<ExportedZnode[]> {
  const tree = clientLiveTree(world.operator.zk, 1024);
  const counts = { znodes: 0, ephemerals: 0, unreadable: 0 };
  const exported: ExportedZnode[] = [];
  for await (const znodes of readTree(tree, root, { counts })) exported.push(...znodes);
  return exported;
}
