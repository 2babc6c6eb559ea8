// Formats the saved trials as Markdown.
import { fixed, formatTable, median, rounded } from '../shared/table.mjs';
import { worseGroups } from './comparison.mjs';
import { figuresOf } from './figures.mjs';
import { systems } from './systems.mjs';

/** @import { Figures, HolderRecord, Trial } from './figures.mjs' */
/** @import { Results } from './results.mjs' */
/** @import { Situation } from './scene.mjs' */

/**
 * The figures in the order of a cell. A difference within the resolution of the method is none.
 * @type {{ key: keyof Figures, title: string, digits: number, resolution: number }[]}
 */
const parts = [
  { key: 'lost', title: 'sessions lost', digits: 0, resolution: 0 },
  { key: 'disconnects', title: 'disconnects', digits: 0, resolution: 0 },
  { key: 'withoutWritesSeconds', title: 's without writes', digits: 1, resolution: 0.3 },
  { key: 'twoHoldersSeconds', title: 's with two holders', digits: 1, resolution: 0.05 },
  { key: 'elections', title: 'elections', digits: 0, resolution: 0 },
];

/** The rows whose figures the page has. */
const mainRows = [
  'leader-paused-forever',
  'leader-isolated-forever',
  'leader-dead-forever',
  'follower-isolated-forever',
  'links-down-6',
  'packet-loss-forever',
  'kill',
  'proxies',
  'closed-port',
  'mtu',
  'dns',
  'leader-link',
  'slow-disks',
];

/** @param {Figures} figures */
export function formatFigures(figures) {
  return parts.map(({ key, digits }) => formatNumber(figures[key], digits)).join(' / ');
}

/**
 * Returns the table of all systems that have trials, and the cells in which Meerkat is behind.
 * @param {Results} results
 * @param {Situation[]} rows
 */
export function formatResults(results, rows) {
  const columns = columnsOf(results, rows);
  const others = columns.filter(({ name, hasSessions }) => hasSessions && name !== 'meerkat');
  const behind = rows.flatMap(({ name: row }) => {
    const own = results.of('meerkat', row);
    const cells = others.map(({ name }) => formatAdvantages(own, results.of(name, row)));
    return cells.some(Boolean) ? [[`\`${row}\``, ...cells]] : [];
  });
  const head = ['Row', ...others.map(({ title }) => `${title} is better in`)];
  const list = [head, head.map(() => '---'), ...behind].map((row) => `| ${row.join(' | ')} |`);
  return [
    `${sourceOf(results, rows, columns)}: ${parts.map(({ title }) => title).join(' / ')}.`,
    formatMatrix(results, rows, median),
    ...(behind.length > 0 ? [list.join('\n')] : []),
  ].join('\n\n');
}

/**
 * Returns the text of the page: the main rows, and each figure in which ZooKeeper is better.
 * @param {Results} results
 * @param {Situation[]} rows all of which have trials of Meerkat and ZooKeeper
 */
export function formatSummary(results, rows) {
  const columns = columnsOf(results, rows).filter(({ name }) => name !== 'release');
  const lines = rows
    .filter(({ name }) => mainRows.includes(name))
    .map((row) => [
      row.title,
      ...columns.map(({ name }) => formatHarm(results.of(name, row.name))),
    ]);
  const behind = parts.flatMap(({ key, title, digits, resolution }) => {
    const excesses = rows.flatMap(({ name }) => {
      const [ours = 0, theirs = 0] = ['meerkat', 'java'].map(
        (system) => summaryOf(results.of(system, name), median)[key],
      );
      // A difference that equals the resolution must not exceed it by an error of rounding.
      if (!(ours - theirs > resolution + 1e-9)) return [];
      return [`\`${name}\` +${roundedTo(ours - theirs, digits)}`];
    });
    return excesses.length > 0 ? [`| ${title} | ${excesses.join(', ')} |`] : [];
  });
  return `${sourceOf(results, rows, columns)}: s without writes / sessions lost / s with two holders.

${formatTable(['Fault', ...columns.map(({ title }) => title)], lines)}

| ZooKeeper is better in | Rows, and Meerkat's excess |
|---|---|
${behind.join('\n')}`;
}

/** @param {Trial[]} trials */
function formatHarm(trials) {
  if (trials.length === 0) return '';
  const { withoutWritesSeconds, lost, twoHoldersSeconds } = summaryOf(trials, median);
  const sessions = trials[0]?.holders.length;
  const withoutWrites = roundedTo(withoutWritesSeconds, 1);
  if (sessions === 0) return withoutWrites;
  const sessionsLost = lost === sessions ? 'all' : rounded(lost);
  return [withoutWrites, sessionsLost, roundedTo(twoHoldersSeconds, 1)].join(' / ');
}

/**
 * @param {number} value
 * @param {number} digits the most decimal places
 */
function roundedTo(value, digits) {
  return rounded(Number(value.toFixed(digits)));
}

/**
 * Says when and where the trials ran, and how many a cell has.
 * @param {Results} results
 * @param {Situation[]} rows
 * @param {ReturnType<typeof columnsOf>} columns
 */
function sourceOf(results, rows, columns) {
  const series = columns.flatMap(({ name }) => rows.map((row) => results.of(name, row.name)));
  const days = distinct(series.flat().map(({ beganAt }) => beganAt.slice(0, 10))).sort();
  const machines = distinct(series.flat().map(({ machine }) => machine)).map((machine) => {
    const users = columns.filter(({ trials }) => trials.some((trial) => trial.machine === machine));
    const titles = users.map(({ title }) => title).join(', ');
    return users.length < columns.length ? `${machine} (for ${titles})` : machine;
  });
  const counts = distinct(series.map(({ length }) => length).filter(Boolean)).sort((a, b) => a - b);
  const source = counts.at(-1) === 1 ? 'one trial' : `the median of ${counts.join(' or ')} trials`;
  return `Measured on ${days.join(' and ')}, on ${machines.join('; ')}.\nEach cell is ${source}`;
}

/**
 * @param {Results} results
 * @param {Situation[]} rows
 */
export function formatWorst(results, rows) {
  return formatMatrix(results, rows, (values) => Math.max(...values));
}

/**
 * @param {Results} results
 * @param {Situation[]} rows
 * @param {(values: number[]) => number} summarize the rounds
 */
function formatMatrix(results, rows, summarize) {
  const columns = columnsOf(results, rows);
  const lines = rows.map((row) => [
    row.title,
    ...columns
      .map(({ name }) => results.of(name, row.name))
      .map((trials) => (trials.length > 0 ? formatFigures(summaryOf(trials, summarize)) : '')),
  ]);
  return formatTable(['Fault', ...columns.map(({ title }) => title)], lines);
}

/**
 * @param {Results} results
 * @param {Situation[]} rows
 */
function columnsOf(results, rows) {
  return systems.flatMap((system) => {
    const trials = rows.flatMap((row) => results.of(system.name, row.name));
    if (trials.length === 0) return [];
    // The version number of a clone does not identify its code.
    const versions = system.name === 'meerkat' ? [] : trials.map(({ version }) => version);
    return [{ ...system, trials, title: [system.title, ...distinct(versions)].join(' ') }];
  });
}

/**
 * Lists the figures and the groups of sessions in which the other system is better.
 * @param {Trial[]} own
 * @param {Trial[]} others
 */
function formatAdvantages(own, others) {
  if (own.length === 0 || others.length === 0) return '';
  const [ours, theirs] = [summaryOf(own, median), summaryOf(others, median)];
  const figures = parts
    .filter(({ key, resolution }) => ours[key] > theirs[key] + resolution)
    .map(({ key, title, digits }) => `${title} +${formatNumber(ours[key] - theirs[key], digits)}`);
  const holdersOf = (/** @type {Trial[]} */ trials) => trials.flatMap(({ holders }) => holders);
  return [...figures, ...formatGroups(worseGroups(holdersOf(own), holdersOf(others)))].join('; ');
}

/**
 * Returns a text such as "on a follower: Curator 4, 6 s, kazoo 4 s" for each role.
 * @param {HolderRecord[]} groups
 */
function formatGroups(groups) {
  return distinct(groups.map(({ role }) => role))
    .sort()
    .map((role) => {
      const ofRole = groups.filter((group) => group.role === role);
      const texts = distinct(ofRole.map(({ library }) => library)).map((library) => {
        const ofLibrary = ofRole.filter((group) => group.library === library);
        return `${library} ${ofLibrary.map(({ timeoutMs }) => timeoutMs / 1000).join(', ')} s`;
      });
      return `on a ${role}: ${texts.join(', ')}`;
    });
}

/**
 * @param {Trial[]} trials
 * @param {(values: number[]) => number} summarize
 */
function summaryOf(trials, summarize) {
  const all = trials.map(figuresOf);
  const entries = parts.map(({ key }) => [key, summarize(all.map((figures) => figures[key]))]);
  return /** @type {Figures} */ (Object.fromEntries(entries));
}

/**
 * @param {number} value
 * @param {number} digits
 */
function formatNumber(value, digits) {
  return value === Number.POSITIVE_INFINITY ? '∞' : fixed(value, value === 0 ? 0 : digits);
}

/**
 * @template T
 * @param {T[]} values
 */
function distinct(values) {
  return [...new Set(values)];
}
