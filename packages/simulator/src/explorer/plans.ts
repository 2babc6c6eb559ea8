/** The searches of the gate and of the soak. */
import { hasTwoLists, oneOf, parseSetup, type Setup, stepKinds } from './scenario.ts';
import type { Plan } from './search.ts';

/** The states in which a search can begin, by name. */
function rootsOf(setup: Setup): Record<string, string> {
  const { voters, lists } = setup;
  const halfGrown = `start all, list ${voters + 1}, kill 1, list 1`;
  return {
    new: '',
    serving: 'start all',
    stopped: 'start all, kill all',
    // The first leader has the highest id.
    'missed-write': 'start all, kill 1, kill all',
    'missed-epoch': `start all, kill ${voters}, write, kill all`,
    ...(hasTwoLists(setup) && { 'one-restarted': 'start all, kill 1, list 1' }),
    ...(lists === 'replacing' && {
      'founded-again': `start all, kill 1, list 1, kill all, wipe 1, list ${voters + 1}`,
    }),
    ...(lists === 'growing' && {
      'half-grown': halfGrown,
      'growth-undone': `${halfGrown}, kill ${voters}, kill 1, list 1, kill 1`,
    }),
  };
}

/**
 * Reads a plan, such as `3+1 init; steps wipe accept; depth 5; disks 2; crashes 1; from stopped`.
 * By default it has all steps and all first states, two changes of disks, and no crashes. `start`
 * and `kill` are always among the steps. `ordered` tells members apart by their ids.
 */
export function parsePlan(text: string): Plan {
  const [head = '', ...rest] = text.split(';');
  const setup = parseSetup(head);
  const options = new Map(
    rest.map((part) => {
      const [name = '', ...words] = part.trim().split(/\s+/);
      return [oneOf(['steps', 'depth', 'disks', 'crashes', 'from', 'ordered'], name), words];
    }),
  );
  const roots = rootsOf(setup);
  const names = Object.keys(roots);
  const kinds = options.get('steps')?.map((word) => oneOf(stepKinds, word)) ?? stepKinds;
  return {
    setup,
    roots: (options.get('from') ?? names).map((name) => roots[oneOf(names, name)] ?? ''),
    kinds: ['start', 'kill', ...kinds],
    depth: Number(options.get('depth') ?? 3),
    disksMax: Number(options.get('disks') ?? 2),
    crashDepth: Number(options.get('crashes') ?? 0),
    isSymmetric: !options.has('ordered'),
  };
}

/** About 15 s of processor time. Together they reach each row of the table. */
export const gatePlans: readonly string[] = [
  '3; steps wipe older clone foreign; depth 2; from missed-write',
  '3; steps wipe accept; disks 1; depth 3; from missed-epoch',
  '3; steps wipe zookeeper; disks 1; depth 2; from missed-epoch',
  '3; steps wipe foreign; depth 3; from stopped',
  '3 init-0.3.0; steps first; depth 2; from new missed-write',
  '2+1; steps alone-write restore release-0.3.0; depth 2; from stopped',
  '2 autocreate growing; steps list; depth 2; from half-grown',
  '2 autocreate growing; steps wipe; disks 1; depth 2; from growth-undone',
  '3 autocreate replacing; steps list; depth 2; from one-restarted',
  '3 autocreate replacing; steps list; depth 1; from founded-again',
  '4 init dynamic; steps reconfig; depth 1; from serving',
  '2; steps wipe; depth 2; crashes 2; disks 1; from stopped',
];

/** About 7 minutes of processor time. */
export const soakPlans: readonly string[] = [
  // All steps.
  '2; depth 4; from stopped',
  '2+1 init; depth 3; from new missed-write',
  '3; depth 2',
  '3+1 init dynamic; depth 2; from serving missed-epoch',
  // Fewer kinds of steps, and more of them.
  '3; steps wipe accept; depth 7; from new',
  '3; steps wipe accept discard; depth 6; from stopped',
  '3; steps wipe accept; disks 1; depth 5; from missed-epoch; ordered',
  '3; steps older-epoch accept; disks 1; depth 6; from missed-epoch',
  '3; steps alone alone-write accept; disks 3; depth 4; from new missed-epoch',
  '3; steps restore wipe foreign accept; depth 4; from missed-epoch',
  '3; steps zookeeper release-0.3.0 wipe; disks 1; depth 4; from missed-epoch',
  '3; steps wipe-zookeeper; depth 6; from serving',
  '3 init-0.3.0; steps first accept clone; depth 4; from new missed-epoch',
  '3 init dynamic; steps reconfig first; disks 1; depth 5; from serving',
  '2 autocreate growing; steps list wipe; disks 1; depth 5; from serving half-grown growth-undone',
  '3 autocreate growing; steps list wipe; disks 1; depth 4; from serving half-grown',
  '4 autocreate growing; steps list; depth 3; from half-grown',
  '3 autocreate replacing; steps list; depth 6; from one-restarted',
  '3 autocreate replacing; steps list wipe; disks 1; depth 4; from one-restarted',
  '5 autocreate shrinking; steps list; depth 4; from one-restarted',
  '4; steps wipe foreign accept; depth 4; from missed-epoch',
  '4+1 init; steps first clone; disks 1; depth 3; from missed-epoch',
  '5; steps wipe accept; disks 3; depth 4; from missed-epoch',
  '5+1 init; steps first older-epoch; disks 1; depth 3; from missed-epoch',
  // Crashes.
  '2+1; steps wipe older foreign discard; disks 1; depth 3; crashes 3; from stopped',
  '3; steps wipe accept discard alone-write; depth 3; crashes 3; from new missed-epoch',
  '3 init; steps first clone accept; disks 1; depth 3; crashes 3; from new missed-epoch',
];
